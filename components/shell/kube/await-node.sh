#!/usr/bin/env bash
# Waits until a node works, after a join or an update. Sourced, never run.
load shell/kube/api shell/kube/explain shell/kube/expiry

# kube_await_node NODE NAMESPACES: waits until the node is Ready, its pods in NAMESPACES are ready, and its kubelet has
# the serving certificate that `kubectl logs` needs. Returns at once if NAMESPACES is empty, because no CNI is installed
# then and the node cannot become Ready. With the value NodeOnly, no pods are checked.
kube_await_node() {
  local node=$1 namespaces=$2 namespace
  [ -n "$namespaces" ] || return 0
  [ "$namespaces" != NodeOnly ] || namespaces=""
  CAUSE="explain_node $node ${namespaces//,/ }" poll 300 "node $node to be Ready" kube_node_ready "$node"
  for namespace in ${namespaces//,/ }; do
    CAUSE="explain_node $node $namespace" \
      poll 300 "the $namespace pods on $node to be ready" kube_pods_ready "$node" "$namespace"
  done
  ! expiry_kubelet_serves ||
    CAUSE="explain_serving_certificate $node" poll 300 "the kubelet on $node to receive its serving certificate" \
      test -s /var/lib/kubelet/pki/kubelet-server-current.pem
}
