#!/usr/bin/env bash
# Which taints and labels of Nodes came from here, and may be taken off when they are configured no more: a ConfigMap of
# kube-system has that. A kubelet may write what it likes at its Node, but may take off neither taints nor all labels;
# nor is it to have that done by who settles Nodes. Sourced, never run.
# shellcheck disable=SC2034  # what is read here is for whoever sources this
load shell/kube/api

MANAGED_CONFIGMAP=kubeadm-ha-settled
# Of the last run, comma-separated, by Node.
declare -gA MANAGED_TAINTS=() MANAGED_LABELS=()
# Of this one, a line "NODE|TAINTS|LABELS" each.
MANAGED_NOW=$INPUT/settled-now

managed_read() {
  local node taints labels
  kube_query -n kube-system get configmap "$MANAGED_CONFIGMAP" --ignore-not-found \
    -o 'go-template={{with .data}}{{.nodes}}{{end}}' >"$INPUT/settled"
  while IFS='|' read -r node taints labels; do
    [ -z "$node" ] || MANAGED_TAINTS[$node]=$taints MANAGED_LABELS[$node]=$labels
  done <"$INPUT/settled"
}

# managed_add NODE TAINTS LABELS
managed_add() {
  echo "$1|$2|$3" >>"$MANAGED_NOW"
}

# managed_write DIRECTORY: for the apply there that brings the Nodes what they are to have.
managed_write() {
  [ -f "$MANAGED_NOW" ] || return 0
  {
    printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, namespace: kube-system}\n' "$MANAGED_CONFIGMAP"
    printf 'data:\n  nodes: |\n' && sed 's/^/    /' "$MANAGED_NOW"
  } >"$1/$MANAGED_CONFIGMAP.yaml"
}
