#!/usr/bin/env bash
# Applies one add-on server-side, and waits for it. Runs on any control-plane node.
#
#   apply.sh NAME STAGE
#
# STAGE (before-rollout or after-rollout) is only for previews.
# Input: pki/ca.crt; either manifest.yaml, or url, sha256 and optionally proxy.env; the empty files cni, prune, wait and
# secret, each only if it applies.
# Guarantees: nothing is deleted, and a download with a different checksum is not applied.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/api addons/inventory addons/ready

MANIFEST=$INPUT/manifest.yaml
# Errors that a retry cannot fix. Other errors end when a new CRD, namespace or webhook becomes available.
FINAL_ERRORS='is invalid|error parsing|unable to decode|failed to create typed patch'
FINAL_ERRORS+='|denied (the )?request|no objects passed'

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
}

# Two CNIs would split the cluster into pods that cannot reach each other.
refuse_flannel() {
  local installed own
  installed=$(kube_query -n kube-flannel get daemonset flannel --ignore-not-found -o name)
  [ -n "$installed" ] || return 0
  # The add-on may be this flannel itself. kubectl fails for the objects that do not exist yet.
  own=$(kube get -f "$MANIFEST" -o "$INVENTORY_FORMAT" 2>/dev/null | inventory_lines) || true
  grep -qx 'DaemonSet.apps flannel kube-flannel' <<<"$own" ||
    fail "the add-on $1 is a CNI, but the cluster already runs flannel" "one pod network" \
      "remove the add-on, or remove flannel first (docs/networking.md#change-the-cni); nothing was applied"
}

# apply_has_ended NAME: applies the manifest. Succeeds if the API server has accepted it or has finally rejected it.
apply_has_ended() {
  if kube_apply --field-manager="kubeadm-ha-addon-$1" -f "$MANIFEST" -o "$INVENTORY_FORMAT" \
    >"$INPUT/applied" 2>"$INPUT/errors"; then
    rm "$INPUT/errors"
  else
    errors
    grep -qE "$FINAL_ERRORS" "$INPUT/errors"
  fi
}

# kubectl's errors quote values from the manifest.
errors() {
  if [ -f "$INPUT/secret" ]; then
    echo "the error may contain secrets; read it in $INPUT/errors on $(hostname)"
  else
    { grep -v '^Warning: ' "$INPUT/errors" || true; } | sed "s|$INPUT/||; 6,\$d" | cut -c1-500
  fi
}

main() {
  kube_require_here
  [ ! -f "$INPUT/url" ] || download "$1"
  [ ! -f "$INPUT/cni" ] || refuse_flannel "$1"
  begin "applying the add-on $1"
  PAUSE=2 poll "$DEADLINE" "the API server to accept the add-on $1" apply_has_ended "$1"
  [ ! -f "$INPUT/errors" ] ||
    fail "the API server rejected the add-on $1: $(errors)" "" "correct its manifest, then run 'pulumi up'"
  inventory_lines <"$INPUT/applied" >"$INPUT/objects"
  inventory_record "$1" "$INPUT/objects"
  [ ! -f "$INPUT/wait" ] || ready_await "$1" "$INPUT/objects"
  say "applied the add-on $1"
}

main "$@" </dev/null
