#!/usr/bin/env bash
# Reads the validity periods of this machine's certificates. Sourced, never run.

EXPIRY_KUBELET=/var/lib/kubelet/pki/kubelet-client-current.pem

# expiry_pem FILE: prints a PEM file, or the client certificate of a kubeconfig.
expiry_pem() {
  case $1 in
    *.conf) sed -n 's/^ *client-certificate-data: //p' "$1" | base64 -d ;;
    *) cat "$1" ;;
  esac
}

# expiry_period FILE: prints the start and the end of the certificate's validity as Unix times. Fails if FILE has none.
expiry_period() {
  local dates
  dates=$(expiry_pem "$1" 2>/dev/null | read_x509 -noout -dates 2>/dev/null) || return 1
  dates=${dates#notBefore=}
  dates=$(date -f - +%s <<<"${dates/notAfter=/}") && echo "${dates/$'\n'/ }"
}

# expiry_problem FILE: prints "expired" or "premature" if FILE has a certificate that is not valid. A premature
# certificate was signed while a clock was ahead, and does not become valid within ten minutes.
expiry_problem() {
  local period now
  [ -f "$1" ] && period=$(expiry_period "$1") || return 0
  now=$(date +%s)
  if [ "${period#* }" -le "$now" ]; then
    echo expired
  elif [ "${period% *}" -gt $((now + 600)) ]; then
    echo premature
  fi
}

expiry_is_premature() {
  [ "$(expiry_problem "$1")" = premature ]
}

expiry_is_invalid() {
  [ -n "$(expiry_problem "$1")" ]
}

# expiry_is_near FILE [PARTS]: succeeds if the certificate has expired, or is in the last of PARTS (by default 3) equal
# parts of its lifetime.
expiry_is_near() {
  local period
  period=$(expiry_period "$1") &&
    [ $((${2:-3} * (${period#* } - $(date +%s)))) -le $((${period#* } - ${period% *})) ]
}

expiry_is_imminent() {
  expiry_is_near "$1" 12
}

# Succeeds if the kubelet uses a serving certificate from the cluster. The file stays after that is turned off.
expiry_kubelet_serves() {
  grep -qs '^serverTLSBootstrap: true' /var/lib/kubelet/config.yaml
}

# Fails if a certificate that the scripts depend on is not valid. Otherwise they would wait minutes for the API.
expiry_refuse() {
  local file problem
  for file in "$PKI"/{apiserver,etcd/server}.crt "${PKI%/*}/admin.conf" "$EXPIRY_KUBELET"; do
    problem=$(expiry_problem "$file")
    [ "$problem" != expired ] || fail "the certificate $file on $(hostname) has expired" "valid certificates" \
      "run 'kubeadm-ha certs renew', then run 'pulumi up' again"
    [ "$problem" != premature ] || fail "the certificate $file on $(hostname) is not yet valid" "valid certificates" \
      "correct the clocks, run 'kubeadm-ha certs renew', then run 'pulumi up' again"
  done
}
