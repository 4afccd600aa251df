#!/usr/bin/env bash
# Completes a phase of a rotation after it has reached every machine: publishes the CAs, and restarts kube-proxy,
# the pod network and CoreDNS if the trusted CAs have changed.
#
#   finish.sh PHASE
#
# PHASE: see phases.ts. Input: pki/ca.crt. Runs on any control-plane node.
# Guarantees: no pod is stopped while a webhook prevents its replacement. The user's pods are not changed.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/trust shell/kube/addons shell/kube/api shell/kube/daemonset shell/kube/dns shell/kube/explain

# "NAMESPACE OBJECT" for each workload that has ready pods.
WORKLOADS=()

find_workloads() {
  local each ready
  for each in kube-system\ {daemonset/{kube-proxy,"$DNS_DAEMONSET"},deployment/coredns} \
    kube-flannel\ daemonset/{flannel,kube-router}; do
    ready=$(kube_query get "${each#* }" -n "${each% *}" --ignore-not-found \
      -o 'jsonpath={.status.numberReady}{.status.readyReplicas}')
    [ "${ready:-0}" = 0 ] || WORKLOADS+=("$each")
  done
}

await_namespaces() {
  local namespace rejected
  for namespace in $(printf '%s\n' kube-system "${WORKLOADS[@]% *}" | sort -u); do
    CAUSE="cause_in kube-controller-manager" \
      poll 600 "kube-controller-manager to publish the CAs in $namespace" trust_is_mounted "$namespace"
    ! rejected=$(explain_rejected_pods "$namespace") ||
      fail "$rejected" "that the system pods can be restarted" "repair or remove the webhook, then run 'pulumi up'"
  done
}

# One workload at a time: while kube-proxy restarts, its rules would keep sending queries to a stopped CoreDNS pod.
restart_workloads() {
  local each available
  begin "restarting the system pods with the new CAs"
  for each in "${WORKLOADS[@]}"; do
    if [[ $each == *deployment/coredns ]]; then
      available=$(dns_available)
      kube_retry rollout restart "${each#* }" -n "${each% *}" --field-manager=kubeadm-ha
      dns_await_replicas "$available"
    else
      daemonset_record_broken "${each% *}" "${each#*/}"
      kube_retry rollout restart "${each#* }" -n "${each% *}"
      CAUSE="explain_pods ${each% *}" addons_await 300 "${each#*/} to restart" "${each% *}" "${each#*/}"
    fi
  done
}

main() {
  kube_require_here
  trust_publish
  [[ $1 != @(retire|cancel) ]] || trust_prune_aggregation
  if [[ $1 == switch* ]]; then
    trust_stamp switched
  else
    find_workloads
    await_namespaces
    trust_stamp trusted
    restart_workloads
  fi
  case $1 in
    retire | cancel) kube_retry delete configmap "$TRUST_RECORD" -n kube-system --ignore-not-found ;;
    *) kube_retry annotate configmap "$TRUST_RECORD" -n kube-system "$TRUST_ACCEPT-" ;;
  esac
  say "the phase '$1' of the rotation is complete"
}

main "$@" </dev/null
