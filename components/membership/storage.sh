#!/usr/bin/env bash
# Inspects and releases the volumes of nodes that are removed or replaced, for storage.ts.
#
#   storage.sh survey           prints the Nodes, the bound volumes with a node affinity, and the pods of StatefulSets
#   storage.sh release NODE…    lets the attached volumes of these nodes, whose machines are gone, attach elsewhere
#
# Runs on a control-plane node. Each line of the survey has a keyword and fields, separated by tabs. Fields that the API
# server does not validate are JSON.
# Guarantees: `release` changes nothing on a node whose kubelet still reports its status or accepts connections.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api shell/kube/pods shell/kube/volumes shell/kube/drain

# list KEYWORD ITEMS FIELDS ARGUMENT…: prints the comma-separated FIELDS of the objects that the JSONPath ITEMS selects.
list() {
  KUBE_TIMEOUT=30 kube_query get "${@:4}" -o "jsonpath={range .items[$2]}$1{\"\\t\"}{${3//,/\}\{\"\\t\"\}\{}}{\"\\n\"}{end}"
}

action_survey() {
  list node '*' .metadata.name,.metadata.labels,.spec.taints,.status.conditions,.status.volumesAttached nodes
  list volume '?(@.status.phase=="Bound")' .metadata.name,.spec.claimRef,.spec.nodeAffinity.required persistentvolumes
  list pod '*' .metadata.namespace,.metadata.name,.spec.nodeName pods --all-namespaces \
    --selector statefulset.kubernetes.io/pod-name
}

action_release() {
  local node ready address
  for node; do
    ready=$(drain_readiness "$node")
    [ "$ready" = Unknown ] || continue
    # While the load balancer is down, no worker reports its status.
    address=$(kube_query get node "$node" -o 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}')
    kube_accepts "${address%% *}" 10250 || volumes_release "$node"
  done
}

main() {
  pods_api_ready
  pods_use_own_api
  "action_$1" "${@:2}"
}

main "$@" </dev/null
