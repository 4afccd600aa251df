#!/usr/bin/env bash
# Applies one add-on server-side, and waits for it. Runs on any control-plane node.
#
#   apply.sh NAME STAGE
#
# STAGE (before-rollout or after-rollout) is only for previews.
# Input: pki/ca.crt, listed, revision; either manifest.yaml, or url, sha256 and optionally proxy.env; optionally
# namespace; cni, prune, wait, secret and not-recovered, which are empty files that exist only if they apply.
# Guarantees: only Helm hooks and finished Jobs are deleted, and a download with a different checksum is not applied.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api addons/hooks addons/inventory addons/objects addons/ownership addons/ready addons/submit
load shell/kube/explain-webhook

MANIFEST=$INPUT/manifest.yaml
# The objects that are not Helm hooks, in the format of inventory.sh.
APPLIED=$INPUT/applied-without-hooks

download() {
  local found error
  begin "downloading the add-on $1"
  # The URL may contain a token, so it must not be an argument.
  error=$(sed 's/.*/url = "&"/' "$INPUT/url" | proxied curl -q -fsSL --globoff --config - --connect-timeout 10 \
    --max-time 120 --max-filesize 16M --retry 2 -o "$MANIFEST" 2>&1) ||
    fail "$(hostname) cannot download the add-on $1: ${error##*$'\n'}" "" \
      "check its url and install.proxy, or download the manifest yourself and use file instead of url"
  found=$(sha256sum "$MANIFEST" | cut -d' ' -f1)
  [ "$found" = "$(cat "$INPUT/sha256")" ] ||
    fail "the download of the add-on $1 has the SHA-256 $found" "$(cat "$INPUT/sha256")" \
      "review the file at its url, then correct sha256; nothing was applied"
  # kubectl keeps only the last of several objects that are not separated. manifest.ts checks the other manifests.
  found=$(awk '/^---/ { kinds = bodies = 0 } /^kind:/ { kinds++ } /^(metadata|items):/ { bodies++ }
    kinds > 1 && bodies > 1 { print NR; exit }' "$MANIFEST")
  [ -z "$found" ] || fail "the download of the add-on $1 has a second object in one document, near line $found" \
    "a line with --- between objects" "correct the file at its url; nothing was applied"
}

# Two CNIs would split the cluster into pods that cannot reach each other.
refuse_flannel() {
  local installed
  installed=$(kube_query -n kube-flannel get daemonset flannel --ignore-not-found -o name)
  # The add-on may be this flannel itself.
  [ -z "$installed" ] || grep -q ' DaemonSet.apps flannel kube-flannel ' "$OBJECTS_INDEX" ||
    fail "the add-on $1 is a CNI, but the cluster already runs flannel" "one pod network" \
      "remove the add-on, or remove flannel first (docs/networking.md#change-the-cni); nothing was applied"
}

# use_namespace NAME: kubectl's --namespace would reject objects of other namespaces, so a context sets the default.
use_namespace() {
  install -m 0600 "$KUBE_CONFIG" "$INPUT/admin.conf"
  kube_use "$INPUT/admin.conf"
  kube config set-context --current "--namespace=$1" >/dev/null
  CAUSE=explain_webhook poll 120 "the API server to create the namespace $1" create_namespace "$1"
}

create_namespace() {
  kube get namespace "$1" >/dev/null 2>&1 || kube create namespace "$1"
}

# helm_operation NAME: prints "install" until the add-on has been complete once, under this name or an earlier name, and
# "upgrade" afterwards.
helm_operation() {
  local names revision inherited
  names=$(inventory_names) && revision=$(inventory_read "$1" revision) || exit 1
  inherited=$(grep -v '^[0-9]* Namespace ' "$OBJECTS_INDEX" | objects_recorded | cut -d' ' -f1 |
    grep -vxFf "$INPUT/listed") || true
  if [ "$revision" != install ] && { grep -qxF "$1" <<<"$names" || [ -n "$inherited" ]; }; then
    echo upgrade
  else
    echo install
  fi
}

# record NAME REVISION: hooks of earlier updates stay in the record, so that they are not pruned.
record() {
  { cat "$APPLIED" "$HOOKS_APPLIED" && awk '$5 != "-"' "$OBJECTS_INDEX" | objects_recorded | cut -d' ' -f2-; } |
    awk '!seen[$0]++' >"$INPUT/objects"
  inventory_record "$1" "$INPUT/objects" "$2"
}

# apply_without_hooks NAME PATTERN: applies the objects that are not hooks, and whose kind matches PATTERN.
apply_without_hooks() {
  awk -v kinds="$2" '$5 == "-" && $2 ~ kinds' "$OBJECTS_INDEX" | objects_write "$INPUT/without-hooks.json"
  submit_objects "$1" "$INPUT/without-hooks.json"
  inventory_lines <"$SUBMIT_APPLIED" >"$APPLIED"
}

# stays_as_it_is NAME: a takeover must not run the hooks and Jobs of a running add-on again.
stays_as_it_is() {
  local revision names
  if [ -f "$INPUT/not-recovered" ]; then
    warn "the manifest of the add-on $1 was not recovered, so its objects stay as they are (docs/recovery.md)"
    # Pruning needs a record of every add-on, and new machines have none until a backup is restored.
    names=$(inventory_names) || exit 1
    grep -qxF "$1" <<<"$names" || inventory_write "$1" /dev/null /dev/null install
    return
  fi
  [ -f "$STATE/taking-over" ] || return 1
  revision=$(inventory_read "$1" revision) || exit 1
  [ "$revision" = "$(cat "$INPUT/revision")" ]
}

main() {
  local name=$1 namespace=default operation
  kube_require_here
  ! stays_as_it_is "$name" || return 0
  [ ! -f "$INPUT/namespace" ] || namespace=$(cat "$INPUT/namespace")
  [ ! -f "$INPUT/url" ] || download "$name"
  objects_split "$name" "$MANIFEST" "$namespace"
  [ ! -f "$INPUT/cni" ] || refuse_flannel "$name"
  [ "$namespace" = default ] || use_namespace "$namespace"
  inventory_load
  operation=$(helm_operation "$name")
  hooks_report_skipped "$name" "$operation"
  : >"$HOOKS_APPLIED"
  # Helm installs a chart's CRDs before its hooks.
  [ "$operation" != install ] || [ -z "$(hooks_of pre-install)" ] ||
    apply_without_hooks "$name" '^(Namespace$|CustomResourceDefinition[.])'
  hooks_run "$name" "pre-$operation"
  begin "applying the add-on $name"
  apply_without_hooks "$name" .
  record "$name" "$operation"
  ownership_release "$name" "$SUBMIT_APPLIED"
  [ ! -f "$INPUT/wait" ] || ready_await "$name" "$APPLIED"
  hooks_run "$name" "post-$operation"
  record "$name" "$(cat "$INPUT/revision")"
  say "applied the add-on $name"
}

main "$@" </dev/null
