#!/usr/bin/env bash
# Finds the objects that a restore has returned to an earlier state than the stack. Runs on control-plane nodes.
#
#   compare.sh recalled     prints "recalled" if this node has reapplied the Nodes that were saved before the restore
#   compare.sh objects      prints "listed LINE" for each line of the allowlist, "join-credentials" if the uploaded
#                           certificates are back, and "old-key" if a Secret is not encrypted with the first key.
#                           Deletes the record of an earlier CA rotation.
#   compare.sh republish    makes the next rollout step on this node upload the cluster configuration if it differs
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/encryption shell/kube/trust shell/membership/allowlist cli/restore/node-state shell/host/ca
load shell/kube/api

recalled() {
  # The mark of an earlier restore is older than the file that this restore created when the API server became ready.
  [ ! -e "$NODE_STATE_RECALLED" ] || [ "$STATE/restored" -nt "$NODE_STATE_RECALLED" ] || echo recalled
  rm -f "$NODE_STATE_RECALLED"
}

objects() {
  local uploaded
  poll 60 "the cluster's node allowlist" allowlist_read
  sed 's/^/listed /' "$ALLOWLIST"
  uploaded=$(kube_query -n kube-system get secret kubeadm-certs --ignore-not-found -o name)
  [ -z "$uploaded" ] || echo join-credentials
  find_old_keys
  delete_earlier_rotation
}

find_old_keys() {
  local keys
  [ -f "$ENCRYPTION_FILE" ] && encryption_is_read || return 0
  keys=$(encryption_keys "$ENCRYPTION_FILE")
  [[ $keys == *$'\n'* ]] || return 0
  sed -n 's/^ *- --etcd-servers=//p' "$MANIFESTS/kube-apiserver.yaml" >"$INPUT/etcd-endpoints"
  encryption_read_in_use
  ! grep -qvxF -- "${keys%%$'\n'*}" "$ENCRYPTION_IN_USE" || echo old-key
}

# With the times of an earlier rotation, rotation/check.sh would overlook pods. Without a record, it checks all pods.
delete_earlier_rotation() {
  local created
  created=$(trust_read .metadata.creationTimestamp)
  [ -n "$created" ] || return 0
  if ! ca_is_bundle || has_newer_ca "$created"; then
    kube_retry delete configmap "$TRUST_RECORD" -n kube-system --ignore-not-found
  fi
}

# has_newer_ca TIME: succeeds if one of the cluster's CAs was created after TIME.
has_newer_ca() {
  local block begins
  for block in $(ca_blocks "$PKI/ca.crt"); do
    begins=$(base64 -d <<<"$block" | read_x509 -inform DER -noout -startdate)
    [ "$(date -d "${begins#*=}" +%s)" -le "$(date -d "$1" +%s)" ] || return 0
  done
  return 1
}

republish() {
  : >"$STATE/republish"
}

main() {
  "$1"
}

main "$@" </dev/null
