#!/usr/bin/env bash
# Ends an add-on's ownership of the objects that have moved to a different add-on. Sourced, never run.
# Each add-on is a field manager of server-side apply. While a renamed add-on still owns a field, the API server keeps
# that field even if the new add-on omits it.
load shell/kube/api addons/inventory

# ownership_release ADDON APPLIED: APPLIED has ADDON's objects in INVENTORY_FORMAT. Call it after inventory_record,
# while INVENTORY_ALL still has ADDON's previous record.
ownership_release() {
  local former=$INPUT/former owners=$INPUT/owners kind name namespace manager
  sed -n "s/^$1 //p" "$INVENTORY_ALL" >"$former"
  inventory_load
  cp "$2" "$owners"
  # An earlier add-on in the list may have taken an object while ADDON's record still listed it.
  while read -r kind name namespace; do
    kube_query get "$kind/$(inventory_decode "$name")" "--namespace=$namespace" --ignore-not-found \
      -o "$INVENTORY_FORMAT" >>"$owners"
  done < <(cut -d' ' -f2- "$INVENTORY_ALL" | grep -xFf "$former" | grep -vxFf <(sed -n "s/^$1 //p" "$INVENTORY_ALL"))
  mkdir -p "$INPUT/stale"
  inventory_listed | sed "s/^/$INVENTORY_PREFIX/" | awk -F'\t' -v prefix="$INVENTORY_PREFIX" -v to="$INPUT/stale/" '
    FILENAME != ARGV[2] { current[$0]; next }
    !/^\t/ { object = $0 }
    /^\t/ && index($2, prefix) == 1 && !(($2 " " object) in current) { print $3 >(to $2) }' - <(inventory_convert <"$owners")
  # An apply without fields releases all fields. Those that no other manager owns are removed.
  for manager in "$INPUT"/stale/*; do
    [ ! -f "$manager" ] ||
      poll 120 "the API server to transfer objects to the add-on $1" ownership_apply "$manager"
  done
}

# ownership_apply FILE: the name of FILE is the field manager. The UID in each object prevents its recreation if it has
# been deleted in the meantime.
ownership_apply() {
  local error
  error=$(kube_apply --field-manager="${1##*/}" -f "$1" 2>&1 >/dev/null) && return
  ! grep -vE '^Warning: |uid mismatch' <<<"$error"
}
