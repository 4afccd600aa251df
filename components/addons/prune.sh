#!/usr/bin/env bash
# Deletes the objects that were removed from add-ons with `prune: true`. Runs on any control-plane node.
#
#   prune.sh
#
# Input: listed (the names of the configured add-ons, one per line), pki/ca.crt.
# Guarantees: an object that a configured add-on contains is never deleted, and neither is its namespace or its CRD. So
# renaming an add-on, or moving an object to a different add-on, deletes nothing.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api addons/inventory

WANTED=$INPUT/wanted

# obsolete FILE: prints the lines of FILE whose objects no add-on contains.
obsolete() {
  awk 'FILENAME == ARGV[1] { wanted[$0]; next }
    $1 == "Namespace" && $2 ~ /^(default|kube-(system|public|node-lease))$/ { next }
    !($0 in wanted) && !seen[$0]++' "$WANTED" "$1"
}

# unused FILE: writes the lines of FILE to FILE.unused, except the namespaces and CRDs that wanted objects need.
unused() {
  local kind name namespace user
  : >"$1.unused"
  while read -r kind name namespace; do
    case $kind in
      Namespace) user=$(awk -v name="$name" '$3 "" == name { print $1, $2; exit }' "$WANTED") ;;
      CustomResourceDefinition.*)
        user=$(kube_query get "$kind/$name" --ignore-not-found -o 'jsonpath={.spec.names.kind}.{.spec.group}')
        user=$(awk -v kind="$user" '$1 == kind { print $1, $2; exit }' "$WANTED")
        ;;
      *) user="" ;;
    esac
    if [ -z "$user" ]; then
      echo "$kind $name $namespace" >>"$1.unused"
    else
      warn "the ${kind%%.*} $name was not pruned, because an add-on contains the $user; delete it yourself when it \
is no longer needed"
    fi
  done <"$1"
}

# delete_object KIND NAME NAMESPACE: an object whose CRD was deleted is already gone.
delete_object() {
  local error
  error=$(kube delete --namespace="$3" --ignore-not-found --timeout=10s -- "$1" "$2" 2>&1) && return
  echo "$error"
  [[ $error == *"doesn't have a resource type"* ]]
}

# delete_all FILE: deletes custom resources first, while the controllers that remove their finalizers still run. Then
# deletes the other objects in the reverse order of their creation.
delete_all() {
  local kind name namespace
  while read -r _ kind name namespace; do
    name=$(inventory_decode "$name")
    begin "deleting the ${kind%%.*} ${namespace:+$namespace/}$name"
    poll 300 "the ${kind%%.*} $name to be deleted" delete_object "$kind" "$name" "$namespace"
  done < <(tac "$1" | awk '{ print ($1 ~ /\..*\./ && $1 !~ /\.k8s\.io$/ ? 1 : $1 == "Namespace" ? 3 : 2), $0 }' |
    sort -s -k1,1)
}

# forget NAME: updates the add-on's inventory after the deletions.
forget() {
  local revision
  if ! grep -qxF "$1" "$INPUT/listed"; then
    [ -s "$INPUT/$1.prunable" ] ||
      warn "the add-on $1 was removed without prune: true, so its objects stay in the cluster"
    inventory_delete "$1"
  elif [ -s "$INPUT/$1.prunable" ] && ! cmp -s "$INPUT/$1.prunable" "$INPUT/$1.current"; then
    revision=$(inventory_read "$1" revision)
    inventory_write "$1" "$INPUT/$1.current" "$INPUT/$1.current" "$revision"
  fi
}

main() {
  local name recorded
  kube_require_here
  : >"$WANTED"
  recorded=$(inventory_names)
  for name in $(<"$INPUT/listed"); do
    grep -qxF "$name" <<<"$recorded" ||
      fail "the cluster has no record of the add-on $name, so nothing was pruned" \
        "the ConfigMap kube-system/$INVENTORY_PREFIX$name" "run 'kubeadm-ha repair --rerun addons --yes'"
    inventory_read "$name" current >"$INPUT/$name.current"
    cat "$INPUT/$name.current" >>"$WANTED"
  done
  for name in $recorded; do
    inventory_read "$name" prunable >"$INPUT/$name.prunable"
    cat "$INPUT/$name.prunable"
  done >"$INPUT/prunable"
  obsolete "$INPUT/prunable" >"$INPUT/obsolete"
  unused "$INPUT/obsolete"
  # lint: creates obsolete.unused
  delete_all "$INPUT/obsolete.unused"
  for name in $recorded; do forget "$name"; done
}

main "$@" </dev/null
