#!/usr/bin/env bash
# Moves cluster DNS from kubeadm's two replicas to a pod on every node, or back.
#
#   dns.sh on|off|unless-adopted
#
# Input: pki/ca.crt. Run on any control-plane node.
# Guarantees: pods that serve DNS are stopped only when their replacements are ready. Nothing changes if the user has
# deleted kubeadm's CoreDNS or scaled it to zero.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/dns shell/kube/dns-policy shell/kube/explain

# Prints "yes" for an adopted cluster. Only the nodes that were adopted have a mark. After they have been replaced, the
# cluster is still older than the ConfigMap that its first `pulumi up` created.
adopted() {
  local created managed
  created=$(dns_field namespace/kube-system .metadata.creationTimestamp) &&
    managed=$(dns_field configmap/kubeadm-ha-nodes .metadata.creationTimestamp) || exit 1
  if [ -e "$STATE/own-containerd" ] || [ $(($(date -d "$managed" +%s) - $(date -d "$created" +%s))) -gt 3600 ]; then
    echo yes
  fi
}

# daemonset_serves REPLICAS: succeeds if as many pods are ready as the Deployment had, or the pods on most nodes.
daemonset_serves() {
  local status ready nodes
  status=$(kube -n kube-system get daemonset "$DNS_DAEMONSET" \
    -o 'jsonpath={.status.numberReady} {.status.desiredNumberScheduled}') || return 1
  read -r ready nodes <<<"$status"
  echo "$ready of $nodes pods are ready"
  [ "$ready" -ge "$1" ] || [ $((2 * ready)) -gt "$nodes" ]
}

await_daemonset() {
  CAUSE=explain_daemonset PAUSE=1 poll 180 "CoreDNS to start on the nodes" daemonset_serves "$1"
}

# If an admission webhook rejects the pods, only the DaemonSet has an event.
explain_daemonset() {
  explain_pods kube-system -l k8s-app=kube-dns
  kube -n kube-system get events --field-selector "involvedObject.name=$DNS_DAEMONSET,type=Warning" \
    -o 'go-template={{range .items}}{{printf "%q\n" .message}}{{end}}' | tail -n 1
}

# shellcheck disable=SC2154  # load.sh sets `attempted`
turn_on() {
  local ready
  begin "starting CoreDNS on every node"
  dns_install "$1"
  dns_policy_install
  # No replica is ready in a cluster that has no pod network yet.
  ready=$(dns_field deployment/coredns .status.readyReplicas)
  [ -z "$ready" ] || attempt await_daemonset "$1"
  if [ "$attempted" = 0 ]; then
    dns_scale 0
  else
    warn "the pods of the DaemonSet $DNS_DAEMONSET are not ready, so the CoreDNS Deployment still serves DNS. Check \
'kubectl -n kube-system describe daemonset $DNS_DAEMONSET'. When they are ready, run \
'kubectl -n kube-system scale deployment/coredns --replicas=0'"
  fi
}

turn_off() {
  local ready
  begin "returning to $1 CoreDNS replicas"
  dns_scale "$1"
  ready=$(dns_field "daemonset/$DNS_DAEMONSET" .status.numberReady)
  [ "$ready" = 0 ] || dns_await_replicas
  dns_uninstall
}

main() {
  local replicas former is_adopted=""
  kube_require_here
  replicas=$(dns_field deployment/coredns .spec.replicas)
  former=$(dns_former_replicas)
  [ "$1" != unless-adopted ] || [ -n "$former" ] || is_adopted=$(adopted)
  [ "$1" != off ] || dns_policy_delete
  if [ -z "$replicas" ] || [ "${former:-$replicas}" = 0 ]; then
    say "note: cluster DNS is not changed, because kubeadm's CoreDNS was deleted or scaled to zero"
  elif [ -n "$is_adopted" ]; then
    say "note: this adopted cluster keeps its DNS; set dnsOnEveryNode: true to run CoreDNS on every node"
  elif [ "$1" = off ]; then
    [ -z "$former" ] || turn_off "$former"
    dns_guard_replicas
  else
    turn_on "${former:-$replicas}"
  fi
}

main "$@" </dev/null
