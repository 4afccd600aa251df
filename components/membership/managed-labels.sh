#!/usr/bin/env bash
# Records which Node taints and labels kubeadm-ha has set, so that only those are removed when they are no longer
# configured. Sourced, never run.
#
# The list is stored in a ConfigMap in kube-system. Node annotations are not safe for this, because a kubelet can write
# them. A compromised kubelet could then trick reconcile.sh into removing any taint or label from its Node.
# shellcheck disable=SC2034  # the script that loads this library reads these variables
load shell/kube/api

MANAGED_CONFIGMAP=kubeadm-ha-settled
# The taints and labels from the previous update, by Node name, comma-separated.
declare -gA MANAGED_TAINTS=() MANAGED_LABELS=()
# A file with the taints and labels that the current update manages, one line "NODE|TAINTS|LABELS" per Node.
MANAGED_NOW=$INPUT/settled-now

managed_read() {
  local node taints labels
  kube_query -n kube-system get configmap "$MANAGED_CONFIGMAP" --ignore-not-found \
    -o 'go-template={{with .data}}{{.nodes}}{{end}}' >"$INPUT/settled"
  while IFS='|' read -r node taints labels; do
    [ -z "$node" ] || MANAGED_TAINTS[$node]=$taints MANAGED_LABELS[$node]=$labels
  done <"$INPUT/settled"
}

managed_add() {
  echo "$1|$2|$3" >>"$MANAGED_NOW"
}

# managed_write DIRECTORY: writes the manifest of the ConfigMap that lists the managed taints and labels. It goes into
# DIRECTORY, so that it is applied together with the Node manifests.
managed_write() {
  [ -f "$MANAGED_NOW" ] || return 0
  {
    printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, namespace: kube-system}\n' "$MANAGED_CONFIGMAP"
    printf 'data:\n  nodes: |\n' && sed 's/^/    /' "$MANAGED_NOW"
  } >"$1/$MANAGED_CONFIGMAP.yaml"
}
