#!/usr/bin/env bash
# Updates the API server's certificates, with the functions that rollout.sh calls. The API server reloads certificates
# without a restart. Sourced, never run.
load shell/kube/node shell/host/rollback shell/host/key-pair rollout/rollout

# The API server's serving certificate, and its client certificate for an external etcd.
CERTIFICATES_SERVING=$PKI/apiserver
CERTIFICATES_ETCD=apiserver-etcd-client

certificates_name() {
  echo "the API server certificate"
}

# Signs a certificate in a temporary directory, to find the subject alternative names that kubeadm would use now.
certificates_render() {
  local fresh=$ROLLOUT_WANTED/pki config=$ROLLOUT_WANTED/certificates.yaml
  rm -rf "$fresh"
  (umask 077 && mkdir -p "$fresh")
  ln -s "$PKI/ca.crt" "$PKI/ca.key" "$fresh/"
  rollout_certificates_in "$fresh" >"$config"
  rollout_kubeadm certs apiserver --config "$config"
}

certificates_differs() {
  local fresh=$ROLLOUT_WANTED/pki
  [ "$(certificates_names "$fresh/apiserver.crt")" != "$(certificates_names "$CERTIFICATES_SERVING.crt")" ] ||
    rollback_has "$CERTIFICATES_SERVING.crt" || return 1
  printf "the subject alternative names of the API server certificate"
}

certificates_apply() {
  local fresh=$ROLLOUT_WANTED/pki
  if [ "$(certificates_names "$fresh/apiserver.crt")" != "$(certificates_names "$CERTIFICATES_SERVING.crt")" ]; then
    rollback_keep "$CERTIFICATES_SERVING.crt"
    rollback_replace "$fresh/apiserver.key" "$CERTIFICATES_SERVING.key" 0600
    rollback_replace "$fresh/apiserver.crt" "$CERTIFICATES_SERVING.crt" 0644
  fi
  certificates_await "$1" "$2"
}

# certificates_place_etcd: installs the API server's client certificate for an external etcd. Call this before waiting
# for other API servers, because all of them may be down if the old certificate has expired.
certificates_place_etcd() {
  [ ! -f "$INPUT/pki/$CERTIFICATES_ETCD.key" ] || key_pair_place "$INPUT/pki/$CERTIFICATES_ETCD" "$PKI"
}

# certificates_renew: renews all certificates that kubeadm signed on this node, as `kubeadm upgrade` does. The API
# server and etcd reload them. The upgrade restarts the other components anyway.
certificates_renew() {
  begin "renewing the certificates on $(hostname)"
  logged rollout kubeadm certs renew all --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not renew the certificates on $(hostname)" "" \
      "see $LOGS/rollout.log on that machine; nothing was changed"
}

certificates_await() {
  CAUSE="cause_in kube-apiserver" \
    poll 150 "the API server on $1 to serve the installed certificate" certificates_served "$2"
}

certificates_log() {
  echo "the API server still serves a different certificate"
}

certificates_undo() {
  rollback_has "$CERTIFICATES_SERVING.crt" || return 0
  rollback_restore "$CERTIFICATES_SERVING.key" "$CERTIFICATES_SERVING.crt"
  certificates_await "$1" "$2"
}

certificates_names() {
  read_x509 -noout -ext subjectAltName -in "$1" | tr ',' '\n' | sed 's/^ *//' | sort
}

certificates_served() {
  local served
  served=$(openssl s_client -connect "$(url_host "$1"):6443" </dev/null 2>/dev/null |
    read_x509 -noout -fingerprint -sha256) || return 1
  [ "$served" = "$(read_x509 -noout -fingerprint -sha256 -in "$CERTIFICATES_SERVING.crt")" ]
}
