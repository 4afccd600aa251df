#!/usr/bin/env bash
# Signs the certificates of a control-plane node again, with the installed CAs. Sourced, never run.
load shell/host/rollback shell/host/ca

# Prints the certificate files whose CA key is on this machine.
renewal_files() {
  local file files=()
  [ ! -f "$PKI/ca.key" ] ||
    files+=("$PKI"/apiserver{,-kubelet-client}.crt "${PKI%/*}"/{admin,super-admin,controller-manager,scheduler}.conf)
  [ ! -f "$PKI/front-proxy-ca.key" ] || files+=("$PKI/front-proxy-client.crt")
  [ ! -f "$PKI/etcd/ca.key" ] || files+=("$PKI"/{apiserver-etcd-client,etcd/{server,peer,healthcheck-client}}.crt)
  for file in "${files[@]}"; do [ ! -f "$file" ] || echo "$file"; done
}

# renewal_sign COMMAND: COMMAND runs kubeadm with a configuration.
renewal_sign() {
  local file name
  begin "renewing the certificates on $(hostname)"
  for file in $(renewal_files); do
    rollback_keep "$file"
    [[ $file != *.crt ]] || rollback_keep "${file%.crt}.key"
    # kubeadm's name for etcd/peer.crt is etcd-peer.
    name=${file#"$PKI"/} name=${name#"${PKI%/*}"/} name=${name%.crt}
    logged renewal "$1" certs renew "${name/\//-}" || fail "kubeadm could not renew $file on $(hostname)"
    [[ $file != *.conf ]] || ca_embed "$file"
  done
  sync -f "$PKI"
}
