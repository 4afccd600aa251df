#!/usr/bin/env bash
# Records the objects of each add-on in the ConfigMap kube-system/kubeadm-ha-addon-NAME. Sourced, never run.
# Its key `current` lists the objects of the last applied manifest. Its key `prunable` lists the objects that may be
# deleted as soon as no add-on contains them. Each line is "KIND[.GROUP] NAME [NAMESPACE]". Its key `revision` is the
# step's trigger once the add-on is complete, and until then "install" or "upgrade".
# Input: listed (the names of the configured add-ons, one per line).
# shellcheck disable=SC2016  # variables of the template
load shell/kube/api

INVENTORY_LABEL=kubeadm-ha/addon
# The start of the names of an add-on's ConfigMap and of its field manager.
INVENTORY_PREFIX=kubeadm-ha-addon-
# The result of inventory_load.
INVENTORY_ALL=$INPUT/records
# One line for each object. It is followed by a line "<tab>MANAGER<tab>OBJECT" for each manager that has applied the
# object, where OBJECT is JSON that only identifies it. RBAC names may contain spaces.
INVENTORY_FORMAT='go-template={{define "o"}}{{$o := .}}{{.kind}} {{.apiVersion}} {{urlquery .metadata.name}} '
INVENTORY_FORMAT+='{{or .metadata.namespace ""}}{{"\n"}}{{range .metadata.managedFields}}{{if eq .operation "Apply"}}'
INVENTORY_FORMAT+='{{printf "\t%s\t{\"apiVersion\":%q,\"kind\":%q," (urlquery .manager) $o.apiVersion $o.kind}}'
INVENTORY_FORMAT+='{{with $o.metadata}}{{printf "\"metadata\":{\"name\":%q,\"namespace\":%q,\"uid\":%q}}\n" '
INVENTORY_FORMAT+='.name (or .namespace "") .uid}}{{end}}{{end}}{{end}}{{end}}'
# kubectl prints a single object as itself, and several objects as a List.
INVENTORY_FORMAT+='{{if eq .kind "List"}}{{range .items}}{{template "o" .}}{{end}}{{else}}{{template "o" .}}{{end}}'

# Converts the output of INVENTORY_FORMAT to lines.
inventory_lines() {
  inventory_convert | sed '/^\t/d'
}

# Like inventory_lines, but keeps the lines of the managers. An object stays the same if only its API version changes.
inventory_convert() {
  awk '/^\t/ { print; next } { print $1 (sub(/\/.*/, "", $2) ? "." $2 : ""), $3 ($4 == "" ? "" : " " $4) }'
}

# Writes the current objects of all recorded add-ons to INVENTORY_ALL. Each line starts with the add-on's name.
inventory_load() {
  kube_query -n kube-system get configmaps -l "$INVENTORY_LABEL" \
    -o 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{.data.current}{"\n"}{end}' |
    awk -v skip="${#INVENTORY_PREFIX}" 'NF == 1 { name = substr($1, skip + 1) } NF > 1 { print name, $0 }' \
      >"$INVENTORY_ALL"
}

# Prints the lines of INVENTORY_ALL that belong to configured add-ons.
inventory_listed() {
  awk 'FILENAME == ARGV[1] { listed[$1]; next } $1 in listed' "$INPUT/listed" "$INVENTORY_ALL"
}

# inventory_decode NAME: prints the object name that a line contains in encoded form.
inventory_decode() {
  local name=${1//+/ }
  printf '%b' "${name//%/\\x}"
}

inventory_names() {
  kube_query -n kube-system get configmaps -l "$INVENTORY_LABEL" -o name | sed "s|^configmap/$INVENTORY_PREFIX||"
}

# inventory_read NAME KEY
inventory_read() {
  kube_query -n kube-system get configmap "$INVENTORY_PREFIX$1" --ignore-not-found -o "jsonpath={.data.$2}"
}

# inventory_record NAME FILE REVISION: records FILE as the add-on's objects. With the input file `prune`, they become
# prunable.
inventory_record() {
  : >"$INPUT/prunable"
  if [ -f "$INPUT/prune" ]; then
    { inventory_read "$1" prunable && cat "$2"; } | awk '!seen[$0]++' >"$INPUT/prunable"
  fi
  inventory_write "$1" "$2" "$INPUT/prunable" "$3"
}

# inventory_write NAME CURRENT_FILE PRUNABLE_FILE REVISION
inventory_write() {
  cat >"$INPUT/inventory.yaml" <<INVENTORY
apiVersion: v1
kind: ConfigMap
metadata: {name: $INVENTORY_PREFIX$1, namespace: kube-system, labels: {$INVENTORY_LABEL: "$1"}}
data:
  revision: "$4"
  current: |
$(sed 's/^/    /' "$2")
  prunable: |
$(sed 's/^/    /' "$3")
INVENTORY
  poll 120 "the API server to record the add-on $1" kube_apply --field-manager=kubeadm-ha -f "$INPUT/inventory.yaml"
}

inventory_delete() {
  kube_retry -n kube-system delete configmap "$INVENTORY_PREFIX$1" --ignore-not-found
}
