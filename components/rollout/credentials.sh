#!/usr/bin/env bash
# Applies a phase of a rotation to this node's kubelet, after the whole control plane has applied it.
#
#   credentials.sh NODE
#
# Input: pki/ca.crt.
# Guarantees: pods keep running. The kubelet's private keys never leave the node. If the kubelet does not work with the
# new files, the previous files are restored.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/node shell/kube/api rollout/rollout rollout/kubelet shell/host/ca shell/host/operation
load shell/host/rollback shell/kube/expiry shell/kube/explain

KUBELET_CONF=${PKI%/*}/kubelet.conf
SERVING=${EXPIRY_KUBELET/client/server}
# Without serverTLSBootstrap, the kubelet generates this certificate and its key if both are missing.
SELF_SIGNED=${EXPIRY_KUBELET%/*}/kubelet

# A restart of the kubelet stops no pod, so there is nothing to wait for.
guard() { :; }

# is_signed FILE: succeeds if the first key set has signed the certificate.
is_signed() {
  openssl verify -no_check_time -partial_chain -trusted "$INPUT/signer.crt" "$1" &>/dev/null
}

# request_certificate NODE: the kubelet renews a certificate only near its expiry, so this sends the same request.
request_certificate() {
  local key=$INPUT/client.key request name
  (umask 077 && openssl ecparam -name prime256v1 -genkey -noout >"$key")
  request=$(openssl req -new -key "$key" -subj "/O=system:nodes/CN=system:node:$1" | base64 -w 0)
  cat >"$INPUT/request.json" <<JSON
{"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"generateName": "csr-"},
 "spec": {"request": "$request", "signerName": "kubernetes.io/kube-apiserver-client-kubelet",
          "usages": ["digital signature", "client auth"]}}
JSON
  name=$(kube_query create --validate=false -o name -f "$INPUT/request.json")
  poll 120 "kube-controller-manager to approve and sign the request ${name#*/} of $1" fetch_certificate "$name"
  is_signed "$INPUT/client.crt" ||
    fail "kube-controller-manager did not sign the certificate of $1 with the first key set" "" \
      "remove any cluster-signing flags from controllerManager.extraArgs; nothing was changed on $1"
  (umask 077 && cat "$INPUT/client.crt" "$key" >"$INPUT/client.pem")
}

fetch_certificate() {
  kube get "$1" -o 'jsonpath={.status.certificate}' | base64 -d >"$INPUT/client.crt" && [ -s "$INPUT/client.crt" ]
}

# Keeps a certificate that the user has installed, because the kubelet could not replace it.
drop_self_signed() {
  [[ $(read_x509 -noout -issuer -in "$SELF_SIGNED.crt" 2>/dev/null) =~ -ca@[0-9]+$ ]] || return 0
  ! grep -qsE 'tlsCertFile|tls-cert-file' "$KUBELET_HOME"/{config.yaml,kubeadm-flags.env} || return 0
  rm -f "$SELF_SIGNED".{key,crt}
}

credentials_name() { kubelet_name; }

credentials_log() { kubelet_log; }

# With two key sets, even a node that has just joined restarts its kubelet, which gives its pods new tokens.
credentials_differs() {
  echo "the kubelet's CAs and certificates"
  ca_is_bundle || rollback_is_unverified || [ -f "$INPUT/client.pem" ] || ! cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt" ||
    ! cmp -s "$INPUT/kubelet.conf" "$KUBELET_CONF"
}

credentials_apply() {
  ca_remember "$PKI/ca.crt" "$INPUT/pki/ca.crt"
  rollback_replace "$INPUT/pki/ca.crt" "$PKI/ca.crt" 0644
  rollback_replace "$INPUT/kubelet.conf" "$KUBELET_CONF"
  [ ! -f "$INPUT/client.pem" ] || drop_self_signed
  # The kubelet requires a symbolic link, so replace the link's target.
  [ ! -f "$INPUT/client.pem" ] || rollback_replace "$INPUT/client.pem" "$(readlink -f "$EXPIRY_KUBELET")"
  is_signed "$SERVING" || rm -f "$SERVING"
  kubelet_restart
  kubelet_await "$1"
  poll 60 "the API server to accept the kubelet's certificate" kube get node "$1"
  ! expiry_kubelet_serves || CAUSE="explain_serving_certificate $1" \
    poll 180 "the kubelet on $1 to receive its serving certificate" is_signed "$SERVING"
}

credentials_undo() {
  rollback_restore_all
  kubelet_restart
  kubelet_await "$1"
}

main() {
  operation_claim rollout
  FIX="install openssl, then run 'pulumi up'" require_programs openssl
  kube_use "$KUBELET_CONF"
  ca_use_given
  ca_require_phase "$PKI/ca.crt" "$INPUT/pki/ca.crt"
  read_x509 -in "$INPUT/pki/ca.crt" >"$INPUT/signer.crt"
  ca_embedded "$INPUT/pki/ca.crt" <"$KUBELET_CONF" >"$INPUT/kubelet.conf"
  is_signed "$EXPIRY_KUBELET" || request_certificate "$1"
  rollout_apply "$1" "" credentials
  rollback_drop
  say "the kubelet on $1 uses the current key sets"
}

main "$@" </dev/null
