#!/usr/bin/env bash
# Records the objects of each add-on in the ConfigMap kube-system/kubeadm-ha-addon-NAME. Sourced, never run.
# Its key `current` lists the objects of the last applied manifest. Its key `prunable` lists the objects that may be
# deleted as soon as no add-on contains them. Each line is "KIND[.GROUP] NAME [NAMESPACE]".
load shell/kube/api

INVENTORY_LABEL=kubeadm-ha/addon
# kubectl prints a single object as itself, and several objects as a List. RBAC names may contain spaces.
INVENTORY_FORMAT='go-template={{define "o"}}{{.kind}} {{.apiVersion}} {{urlquery .metadata.name}} '
INVENTORY_FORMAT+='{{or .metadata.namespace ""}}{{"\n"}}{{end}}'
INVENTORY_FORMAT+='{{if eq .kind "List"}}{{range .items}}{{template "o" .}}{{end}}{{else}}{{template "o" .}}{{end}}'

# Converts the output of INVENTORY_FORMAT to lines. An object stays the same if only its API version changes.
inventory_lines() {
  awk '{ print $1 (sub(/\/.*/, "", $2) ? "." $2 : ""), $3 ($4 == "" ? "" : " " $4) }'
}

# inventory_decode NAME: prints the object name that a line contains in encoded form.
inventory_decode() {
  local name=${1//+/ }
  printf '%b' "${name//%/\\x}"
}

inventory_names() {
  kube_query -n kube-system get configmaps -l "$INVENTORY_LABEL" -o name | sed 's|^configmap/kubeadm-ha-addon-||'
}

# inventory_read NAME KEY
inventory_read() {
  kube_query -n kube-system get configmap "kubeadm-ha-addon-$1" --ignore-not-found -o "jsonpath={.data.$2}"
}

# inventory_record NAME FILE: records FILE as the add-on's objects. With the input file `prune`, they become prunable.
inventory_record() {
  : >"$INPUT/prunable"
  if [ -f "$INPUT/prune" ]; then
    { inventory_read "$1" prunable && cat "$2"; } | awk '!seen[$0]++' >"$INPUT/prunable"
  fi
  inventory_write "$1" "$2" "$INPUT/prunable"
}

# inventory_write NAME CURRENT_FILE PRUNABLE_FILE
inventory_write() {
  cat >"$INPUT/inventory.yaml" <<INVENTORY
apiVersion: v1
kind: ConfigMap
metadata: {name: kubeadm-ha-addon-$1, namespace: kube-system, labels: {$INVENTORY_LABEL: "$1"}}
data:
  current: |
$(sed 's/^/    /' "$2")
  prunable: |
$(sed 's/^/    /' "$3")
INVENTORY
  poll 120 "the API server to record the add-on $1" kube_apply --field-manager=kubeadm-ha -f "$INPUT/inventory.yaml"
}

inventory_delete() {
  kube_retry -n kube-system delete configmap "kubeadm-ha-addon-$1" --ignore-not-found
}
