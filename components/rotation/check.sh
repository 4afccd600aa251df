#!/usr/bin/env bash
# Lists the pods, token Secrets and workers that a phase of a rotation would break, and fails if there are any.
#
#   check.sh PHASE KEY_SETS VERSION
#
# PHASE: see phases.ts. KEY_SETS: the new value of keySets, comma-separated. VERSION: the configured Kubernetes version.
# Input: nodes (the configured nodes, one name per line). Runs on any control-plane node.
# Guarantees: no machine and no workload is changed.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/trust shell/kube/api

# The number of names in each list.
SHOWN=40
# These pods reread their tokens.
OWN_PODS='^(kube-system/(kube-proxy|coredns)|kube-flannel/(flannel|kube-router))-'

# Writes "NAME CREATED VERSION" for each Node.
read_nodes() {
  local each='{{.metadata.name}} {{.metadata.creationTimestamp}} {{urlquery .status.nodeInfo.kubeletVersion}}'
  KUBE_TIMEOUT=60 kube_query get nodes -o "go-template={{range .items}}$each{{\"\\n\"}}{{end}}" >"$INPUT/found"
}

refuse_upgrade() {
  local behind
  behind=$(awk -v version="v$1" 'NR == FNR { own[$1]; next } { sub(/[-%].*/, "", $3) }
    $1 in own && $3 != version { print $1 }' "$INPUT/nodes" "$INPUT/found" | xargs)
  [ -z "$behind" ] || fail "the upgrade to $1 is unfinished on $behind" "no upgrade during a rotation" \
    "revert the edit of keySets, and finish the upgrade with 'pulumi up'; nothing was changed"
}

# old_pods TIME: prints the pods from before TIME that mount a token or the CA. It reads one node's pods at a time.
old_pods() {
  local node count=0 each='{{with .metadata}}{{.namespace}}/{{.name}} {{.creationTimestamp}} '
  each+='{{if .deletionTimestamp}}stopping{{end}}{{end}}{{range .spec.volumes}}{{with .projected}}{{range .sources}}'
  each+='{{if .serviceAccountToken}}+{{end}}{{end}}{{end}}'
  each+='{{with .configMap}}{{if eq .name "kube-root-ca.crt"}}+{{end}}{{end}}{{end}}'
  while read -r node _; do
    KUBE_TIMEOUT=60 kube_query get pods --all-namespaces -o "go-template={{range .items}}$each{{\"\\n\"}}{{end}}" \
      --field-selector "spec.nodeName=$node,status.phase!=Succeeded,status.phase!=Failed" </dev/null |
      awk -v time="$1" '$2 < time && $3 ~ /^\+/ { print $1 }'
    ((++count % 50)) || say "checked the pods on $count nodes"
  done <"$INPUT/found"
}

# old_workers TIME: prints the Nodes from before TIME that the stack does not manage, and is not removing.
old_workers() {
  local removed
  removed=$(kube_query get configmap kubeadm-ha-nodes -n kube-system --ignore-not-found -o 'jsonpath={.data.nodes}')
  awk -v time="$1" 'NR == FNR { own[$1]; next } !($1 in own) && $2 < time { print $1 }' \
    <(cat "$INPUT/nodes" - <<<"$removed") "$INPUT/found"
}

# Prints the Secrets whose token was signed with a different key than a new token. A token's header names its key.
old_secrets() {
  local token each='{{.metadata.namespace}}/{{.metadata.name}} '
  each+='{{with .data}}{{with .token}}{{base64decode . | printf "%.200s" | urlquery}}{{end}}{{end}}'
  token=$(kube_query create token default -n kube-public --duration=10m)
  KUBE_TIMEOUT=60 kube_query get secrets --all-namespaces --field-selector type=kubernetes.io/service-account-token \
    -o "go-template={{range .items}}$each{{\"\\n\"}}{{end}}" |
    awk -v header="${token%%.*}." 'NF == 2 && index($2, header) != 1 { print $1 }'
}

# section TITLE: adds the names on standard input to the error.
section() {
  sort | awk -v title="$1" -v most="$SHOWN" 'NR == 1 { print "  " title ":" } NR <= most { print "    " $0 }
    END { if (NR > most) print "    and " NR - most " more" }' >>"$INPUT/affected"
}

# since KEY: prints a time from the record. If a restore has lost it, everything that exists now counts as old.
since() {
  local time
  time=$(trust_read ".data.$1") || exit 1
  [ -n "$time" ] || trust_stamp "$1"
  trust_read ".data.$1"
}

check_switch() {
  local time
  time=$(since trusted)
  old_pods "$time" | section "recreate these pods from before $time, which may trust only the old CA"
  old_workers "$time" | section "delete these Nodes and join them again, because they trust only the old CA"
}

check_removal() {
  local time
  time=$(since switched)
  old_pods "$time" | sed -E "\\#$OWN_PODS#d" |
    section "recreate these pods from before $time, unless they reread their token file"
  old_secrets | section "recreate these token Secrets, and give their users the new tokens"
  old_workers "$time" | section "delete these Nodes and join them again, to replace their certificates"
}

main() {
  local accepted switched
  [ "$1" != switch-back ] || return 0
  # The update creates its CAs only after this check, so the input has none.
  install -D "$PKI/ca.crt" "$INPUT/pki/ca.crt" 2>/dev/null || exit "$TRY_NEXT_MACHINE"
  kube_require_here
  accepted=$(trust_read ".metadata.annotations.$TRUST_ACCEPT")
  [ "$accepted" != "$2" ] || return 0
  begin "checking the workloads before the key sets become [${2/,/, }]"
  read_nodes
  switched=$(trust_read .data.switched)
  case $1 in
    trust) refuse_upgrade "$3" ;;
    switch) check_switch ;;
    retire) check_removal ;;
    cancel) [ -z "$switched" ] || check_removal ;;
  esac
  [ ! -s "$INPUT/affected" ] ||
    fail "the key sets [${2/,/, }] would break clients of the API; nothing was changed"$'\n'"$(<"$INPUT/affected")" "" \
      "do that, then run 'pulumi up'. To continue anyway, first run \
'kubectl -n kube-system annotate --overwrite configmap $TRUST_RECORD $TRUST_ACCEPT=$2'"
}

main "$@" </dev/null
