#!/usr/bin/env bash
# Splits an add-on's manifest into objects. Sourced, never run. kubectl parses the manifest, because a manifest from a
# URL never passes through the Pulumi program.
load addons/errors addons/inventory

# One JSON object per line.
OBJECTS_JSON=$INPUT/objects.json
# One line per object: "NUMBER KIND[.GROUP] NAME NAMESPACE HOOKS WEIGHT DELETE-POLICIES". NUMBER is its line in
# OBJECTS_JSON. The last three fields come from Helm's annotations, and HOOKS is "-" if the object is not a hook.
OBJECTS_INDEX=$INPUT/index

# objects_split ADDON MANIFEST NAMESPACE: NAMESPACE is the default namespace.
# shellcheck disable=SC2016  # variables of the template
objects_split() {
  local parse=(kubectl patch --local --type=merge '--patch={}' -f "$2")
  local template='{{urlquery .kind}} {{.apiVersion}} {{urlquery .metadata.name}} '
  template+='{{urlquery (or .metadata.namespace "-")}}'
  template+='{{range $key, $value := .metadata.annotations}}'
  template+='{{if eq $key "helm.sh/hook" "helm.sh/hook-weight" "helm.sh/hook-delete-policy"}}'
  template+=' {{$key}} ={{urlquery $value}}{{end}}{{end}}{{"\n"}}'
  ! grep -qE "kind[\"']? *: *[\"']?Secret(List)?\b" "$2" || : >"$INPUT/secret"
  { "${parse[@]}" -o 'jsonpath={@}{"\n"}' >"$OBJECTS_JSON" &&
    "${parse[@]}" -o "go-template=$template" >"$INPUT/heads"; } 2>"$ERRORS" ||
    fail "kubectl cannot read the add-on $1: $(errors_print)" "" "correct its manifest; nothing was applied"
  [ -s "$OBJECTS_JSON" ] || fail "the add-on $1 is empty" "Kubernetes objects" "correct its manifest"
  awk -v fallback="$3" '
    function list(text) { gsub(/%2C/, ",", text); gsub(/^=|\+|%0[9A]/, "", text); return tolower(text) }
    { hooks = "-"; weight = 0; policies = "-"
      for (i = 5; i < NF; i += 2)
        if ($i == "helm.sh/hook") hooks = list($(i + 1)) == "" ? "none" : list($(i + 1))
        else if ($i == "helm.sh/hook-delete-policy") policies = list($(i + 1)) ","
        else { text = substr($(i + 1), 2); sub(/^%2B/, "", text); if (text ~ /^-?[0-9]+$/) weight = text + 0 }
      print NR, $1 (sub(/\/.*/, "", $2) ? "." $2 : ""), $3, $4 == "-" ? fallback : $4, hooks, weight, policies }
  ' "$INPUT/heads" >"$OBJECTS_INDEX"
}

# objects_write FILE: writes the objects whose index lines are on standard input to FILE, and those lines to FILE.index.
objects_write() {
  cat >"$1.index"
  awk 'FILENAME == ARGV[1] { wanted[$1]; next } FNR in wanted' "$1.index" "$OBJECTS_JSON" >"$1"
}

# Prints the lines of INVENTORY_ALL that list one of the objects whose index lines are on standard input.
objects_recorded() {
  awk 'FILENAME != ARGV[2] { own[$2 " " $3 " "]; own[$2 " " $3 " " $4]; next } ($2 " " $3 " " $4) in own' \
    - "$INVENTORY_ALL"
}
