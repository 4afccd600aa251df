#!/usr/bin/env bash
# Part of a roll-out: the API server's certificates. It notices them by itself, and is not started again for them.
# Sourced, never run.
load shell/kube/node shell/host/rollback

# What it serves with, and what it shows an external etcd.
CERTIFICATES_SERVING=$PKI/apiserver
CERTIFICATES_ETCD=apiserver-etcd-client

certificates_name() {
  echo "the certificate"
}

# kubeadm tells the names that are configured now by signing a certificate, in a directory of its own.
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
  printf "the names in the API server's certificate"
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

# certificates_place_etcd: what the API server shows an external etcd, before anything waits for other API servers: with
# one that has expired none of them may be up.
certificates_place_etcd() {
  local file
  for file in "$CERTIFICATES_ETCD".{key,crt}; do
    [ ! -f "$INPUT/pki/$file" ] || node_place_pki "$file"
  done
}

# certificates_renew: all that kubeadm has signed here, as its own upgrade does. API servers and etcd read them anew;
# what does not is started again by another version anyway.
certificates_renew() {
  begin "renewing the certificates of $(hostname)"
  logged rollout kubeadm certs renew all --config "$INPUT/kubeadm.yaml" ||
    fail "kubeadm could not renew the certificates of $(hostname)" "" "see $LOGS/rollout.log there; nothing was touched"
}

# certificates_await NODE ADDRESS
certificates_await() {
  poll 150 "the API server of $1 to serve the certificate that is in place" certificates_served "$2"
}

certificates_log() {
  echo "it serves another certificate"
}

certificates_undo() {
  rollback_has "$CERTIFICATES_SERVING.crt" || return 0
  rollback_restore "$CERTIFICATES_SERVING.key" "$CERTIFICATES_SERVING.crt"
  certificates_await "$1" "$2"
}

certificates_names() {
  openssl x509 -noout -ext subjectAltName -in "$1" | tr ',' '\n' | sed 's/^ *//' | sort
}

# certificates_served ADDRESS
certificates_served() {
  local served
  served=$(openssl s_client -connect "$(url_host "$1"):6443" </dev/null 2>/dev/null |
    openssl x509 -noout -fingerprint -sha256) || return 1
  [ "$served" = "$(openssl x509 -noout -fingerprint -sha256 -in "$CERTIFICATES_SERVING.crt")" ]
}
