#!/usr/bin/env bash
# Publishes expiry times and the result of a renewal, for `kubeadm-ha status` and node-exporter. Sourced, never run.
load rollout/renewal/renewal shell/kube/expiry

# This file exists if the last renewal failed, and has the error.
REPORT_ERROR=$STATE/renewal-error

# report_renewal due|all: runs renewal_run, publishes its result, and returns its exit status.
# shellcheck disable=SC2154  # load.sh sets `attempted`
report_renewal() {
  # lint: creates renewal.log
  local log=$INPUT/renewal.log
  attempt_logged "$log" renewal_run "$1"
  rm -f "$REPORT_ERROR"
  [ "$attempted" = 0 ] ||
    { sed -n 's/^error: //p' "$log" && echo "exit status $attempted"; } | sed -n 1p >"$REPORT_ERROR"
  report_metrics
  return "$attempted"
}

report_metrics() {
  local file period failed=0 name=kubeadm_ha_certificate new=$METRICS/.kubeadm-ha-certificates.$$
  [ ! -f "$REPORT_ERROR" ] || failed=1
  mkdir -p "$METRICS"
  {
    printf '%s\n' "# HELP ${name}_renewal_failed Whether the last renewal on this machine failed." \
      "# TYPE ${name}_renewal_failed gauge" "${name}_renewal_failed $failed" \
      "# HELP ${name}_expiry_timestamp_seconds When the certificate expires." \
      "# TYPE ${name}_expiry_timestamp_seconds gauge"
    for file in "$PKI"/{,etcd/}*.crt "${PKI%/*}"/*.conf "${EXPIRY_KUBELET%/*}"/kubelet-*-current.pem; do
      [[ $file != */kubelet-server-* ]] || expiry_kubelet_serves || continue
      ! period=$(expiry_period "$file") || echo "${name}_expiry_timestamp_seconds{file=\"$file\"} ${period#* }"
    done
  } >"$new"
  # A reset then deletes the file, even if it is in node-exporter's own directory.
  save_original "$METRICS/kubeadm-ha-certificates.prom"
  mv "$new" "$METRICS/kubeadm-ha-certificates.prom"
}
