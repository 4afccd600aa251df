#!/usr/bin/env bash
# Signs the certificates that a joining control-plane node needs, with the shared CA keys. Sourced, never run.
load shell/kube/node shell/kube/api shell/host/ca

SIGN_DISCOVERY=/etc/kubernetes/discovery.conf
# lint: creates admin.conf
SIGN_ADMINISTRATOR=$INPUT/admin.conf
SIGN_KUBELET_CONF=/etc/kubernetes/kubelet.conf
SIGN_KUBELET_PEM=/var/lib/kubelet/pki/kubelet-client-current.pem

# sign_user FILE NAME GROUP: writes a kubeconfig whose client certificate is valid for one hour.
sign_user() {
  (umask 077 && kubeadm kubeconfig user --config "$INPUT/kubeadm.yaml" --client-name "$2" --org "$3" \
    --validity-period 1h >"$1" 2>"$LOGS/sign.log") ||
    fail "kubeadm could not sign a certificate for $2: $(tail -n 1 "$LOGS/sign.log")"
  ca_embed "$1"
}

# Writes a discovery kubeconfig for `kubeadm join`. Its client certificate has the same group as a bootstrap token, so
# no token is needed. That group may read kubeadm-config and Nodes, and request a kubelet certificate. See
# https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details/
sign_discovery() {
  sign_user "$SIGN_DISCOVERY" "system:bootstrap:$1" system:bootstrappers:kubeadm:default-node-token
}

sign_administrator() {
  sign_user "$SIGN_ADMINISTRATOR" "kubeadm-ha-join:$1" kubeadm:cluster-admins
}

# Signs the etcd healthcheck-client certificate if it is missing. A key left by an interrupted kubeadm is deleted first,
# because kubeadm would assume that the user provided that key.
sign_etcd_client() {
  local pair=$PKI/etcd/healthcheck-client
  if [ -z "$NODE_ETCD_DATA" ] || [ -s "$pair.crt" ]; then return 0; fi
  rm -f "$pair".{crt,key}
  logged join kubeadm init phase certs etcd-healthcheck-client --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not sign the etcd client certificate" "" "see $LOGS/join.log on $(hostname)"
}

# Signs the kubelet's first client certificate, and installs it behind the symbolic link that certificate rotation
# requires. Otherwise the kubelet would request the certificate from the local API server, which is not running yet,
# with up to 30 s between retries.
sign_kubelet() {
  local first=${SIGN_KUBELET_PEM%/*}/kubelet-client-first.pem
  logged join kubeadm init phase kubeconfig kubelet --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not sign the kubelet's certificate" "" "see $LOGS/join.log on $(hostname)"
  ca_embed "$SIGN_KUBELET_CONF"
  mkdir -p "${first%/*}"
  (umask 077 && kube_identity "$SIGN_KUBELET_CONF" >"$first")
  ln -sfn "$first" "$SIGN_KUBELET_PEM"
  sed -i -E "s|^( *client-(certificate\|key))-data: .*|\1: $SIGN_KUBELET_PEM|" "$SIGN_KUBELET_CONF"
}

# `kubeadm join` keeps existing kubeconfigs. Its own would trust only one of the two CAs of a rotation.
sign_with_bundle() {
  local name
  ca_is_bundle || return 0
  for name in admin controller-manager scheduler; do
    rm -f "${PKI%/*}/$name.conf"
    logged join kubeadm init phase kubeconfig "$name" --config "$INPUT/kubeadm.yaml" ||
      fail "kubeadm could not sign $name.conf" "" "see $LOGS/join.log on $(hostname)"
    ca_embed "${PKI%/*}/$name.conf"
  done
}
