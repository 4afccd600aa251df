#!/usr/bin/env bash
# Waits until the add-on that is the CNI has made the nodes Ready. Runs on any control-plane node.
#
#   await-nodes.sh NAME
#
# Input: nodes (their names, one per line), pki/ca.crt. Unreachable nodes are skipped.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api

nodes_are_ready() {
  local template='{{range .items}}{{.metadata.name}}{{range .status.conditions}}'
  template+='{{if and (eq .type "Ready") (eq .status "False")}} is not Ready: {{printf "%q" .message}}{{end}}'
  template+='{{end}}{{"\n"}}{{end}}'
  kube get nodes -o "go-template=$template" |
    awk 'NR == FNR { listed[$1]; next } $1 in listed && NF > 1 { print; waits = 1 } END { exit waits }' "$INPUT/nodes" -
}

main() {
  kube_require_here
  PAUSE=1 poll "$DEADLINE" "the add-on $1 to make the nodes Ready" nodes_are_ready
}

main "$@" </dev/null
