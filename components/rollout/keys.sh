#!/usr/bin/env bash
# Installs the key sets on a control-plane node, with the functions that rollout.sh calls. The part `static_pods` then
# restarts the components. Sourced, never run.
# Input: keys/ (the shared files of $PKI), which exists from the cluster's first rotation on.
load shell/kube/node shell/kube/approver shell/host/rollback rollout/renewal/sign shell/host/ca rollout/rollout

KEYS=$INPUT/keys
KEYS_TRUSTED=(ca.crt front-proxy-ca.crt etcd/ca.crt sa.pub)
KEYS_OPTIONAL=(ca-signer.crt ca-chain.crt)
# This file exists while the installed keys may not match their certificates.
KEYS_PARTIAL=$STATE/placing-keys
# The components must find the previous keys when a rollback restarts them.
# shellcheck disable=SC2034  # read by rollout.sh
ROLLOUT_UNDO_FIRST=keys

keys_name() {
  echo "the certificates"
}

keys_render() {
  local file
  keys_are_current || for file in "${KEYS_TRUSTED[@]}"; do ca_require_phase "$PKI/$file" "$KEYS/$file"; done
}

keys_are_current() {
  local file
  [ -d "$KEYS" ] || return 0
  for file in "${KEYS_TRUSTED[@]}" etcd/identity.pem; do cmp -s "$KEYS/$file" "$PKI/$file" || return 1; done
}

keys_differs() {
  echo "the CAs and the service account key"
  ! keys_are_current
}

# The certificates are signed again in every phase, because that also updates the CAs in the kubeconfigs.
keys_apply() {
  local file
  ca_remember "$PKI/ca.crt" "$KEYS/ca.crt"
  for file in "${KEYS_OPTIONAL[@]}" "${KEYS_TRUSTED[@]}"; do rollback_keep "$PKI/$file"; done
  : >"$KEYS_PARTIAL"
  sync -f "$STATE"
  for file in {ca,front-proxy-ca,etcd/ca,sa}.key; do
    [ ! -f "$KEYS/$file" ] || rollback_replace "$KEYS/$file" "$PKI/$file" 0600
  done
  for file in "${KEYS_OPTIONAL[@]}" "${KEYS_TRUSTED[@]}" etcd/identity.pem; do
    [ ! -f "$KEYS/$file" ] || rollback_replace "$KEYS/$file" "$PKI/$file" 0644
  done
  renewal_sign keys_kubeadm
  rm "$KEYS_PARTIAL"
  systemctl try-restart "$APPROVER" 2>/dev/null || true
}

keys_kubeadm() {
  kubeadm "$@" --config "$INPUT/kubeadm.yaml"
}

keys_log() {
  tail -n 1 "$LOGS/renewal.log"
}

keys_undo() {
  local files
  rollback_has "$PKI/ca.crt" || return 0
  mapfile -t files < <(rollback_targets | grep -E "^${PKI%/*}/(pki/|[^/]+\.conf$)")
  rollback_restore "${files[@]}"
  rm -f "$KEYS_PARTIAL"
  systemctl try-restart "$APPROVER" 2>/dev/null || true
}

# Returns to the previous files if an update was interrupted while it replaced them.
keys_repair() {
  [ -f "$KEYS_PARTIAL" ] || return 0
  keys_undo
  ca_use_all_installed
}

# Deletes the files that no manifest uses any more, and the marks of the certificate mode `kubeadm`.
keys_tidy() {
  local file
  [ -d "$KEYS" ] || return 0
  for file in "${KEYS_OPTIONAL[@]}"; do [ -f "$KEYS/$file" ] || rm -f "$PKI/$file"; done
  rm -f "$NODE_AUTHORITY" "$NODE_DOWNLOADED"
}
