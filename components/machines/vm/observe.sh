#!/usr/bin/env bash
# Reports which machines serve the cluster, as seen from this control-plane node. It changes nothing.
#
# Input: machines, with one line "NAME ROLE ADDRESS" for each machine.
# Prints "NAME up" or "NAME down" for each machine.
# Guarantees: fails unless this node's API server is ready, because a node without quorum may be the one that is cut off.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/api shell/kube/pods

# is_up NAME ROLE ADDRESS
is_up() {
  case $2 in
    # While the load balancer is down, no worker is Ready, but their pods still run.
    worker) kube_accepts "$3" 10250 ;;
    etcd) kube_accepts "$3" 2379 ;;
    control-plane) kube_accepts "$3" 6443 || kube_accepts "$3" 2379 ;;
    load-balancer) kube_accepts "$3" 6443 ;;
  esac
}

report_machine() {
  if is_up "$@"; then echo "$1 up"; else echo "$1 down"; fi
}

main() {
  local name role address template='{{range .items}}{{.metadata.name}}{{range .status.conditions}}'
  template+='{{if eq .type "Ready"}} {{urlquery .status}}{{end}}{{end}}{{"\n"}}{{end}}'
  pods_api_ready
  pods_use_own_api
  kube get nodes -o "go-template=$template" >"$INPUT/nodes"
  while read -r name role address; do
    if [ "$role" = worker ] && grep -qxF "$name True" "$INPUT/nodes"; then
      echo "$name up"
    else
      report_machine "$name" "$role" "$address" &
    fi
  done <"$INPUT/machines"
  wait
}

main "$@" </dev/null
