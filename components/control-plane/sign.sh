#!/usr/bin/env bash
# What a control plane that joins needs to be signed by the shared CA's key. Sourced, never run.
load shell/kube/node shell/kube/api

SIGN_DISCOVERY=/etc/kubernetes/discovery.conf
SIGN_ADMINISTRATOR=$INPUT/admin.conf
SIGN_KUBELET_CONF=/etc/kubernetes/kubelet.conf
SIGN_KUBELET_PEM=/var/lib/kubelet/pki/kubelet-client-current.pem

# sign_user FILE NAME GROUP: a kubeconfig for one hour, signed with the shared CA key.
sign_user() {
  (umask 077 && kubeadm kubeconfig user --config "$INPUT/kubeadm.yaml" --client-name "$2" --org "$3" \
    --validity-period 1h >"$1" 2>"$LOGS/sign.log") ||
    fail "kubeadm could not sign a certificate for $2: $(tail -n 1 "$LOGS/sign.log")"
}

# The identity of `kubeadm token`-joiners without a token: this group may read kubeadm-config and Nodes, and ask for a
# kubelet certificate. https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details/
sign_discovery() {
  sign_user "$SIGN_DISCOVERY" "system:bootstrap:$1" system:bootstrappers:kubeadm:default-node-token
}

sign_administrator() {
  sign_user "$SIGN_ADMINISTRATOR" "kubeadm-ha-join:$1" kubeadm:cluster-admins
}

# kubeadm writes the key before the certificate, and takes what it finds of either for somebody's.
sign_etcd_client() {
  local pair=$PKI/etcd/healthcheck-client
  if [ -z "$NODE_ETCD_DATA" ] || [ -s "$pair.crt" ]; then return 0; fi
  rm -f "$pair".{crt,key}
  logged join kubeadm init phase certs etcd-healthcheck-client --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not sign the etcd client certificate" "" "see $LOGS/join.log on $(hostname)"
}

# The kubelet's first certificate, as if it had got it by rotation, for which it insists on the link. It talks to the
# API server beside it alone, and to ask the cluster for one it would wait for that to come up, in tries that are up to
# half a minute apart.
sign_kubelet() {
  local first=${SIGN_KUBELET_PEM%/*}/kubelet-client-first.pem
  logged join kubeadm init phase kubeconfig kubelet --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not sign the kubelet's certificate" "" "see $LOGS/join.log on $(hostname)"
  mkdir -p "${first%/*}"
  (umask 077 && kube_identity "$SIGN_KUBELET_CONF" >"$first")
  ln -sfn "$first" "$SIGN_KUBELET_PEM"
  sed -i -E "s|^( *client-(certificate\|key))-data: .*|\1: $SIGN_KUBELET_PEM|" "$SIGN_KUBELET_CONF"
}
