#!/usr/bin/env bash
# Prints the files from which `kubeadm-ha adopt` rebuilds the stack of a cluster that kubeadm-ha created. They include
# private keys. Changes nothing. No arguments.
#
# Prints "file NAME BASE64" for each file that exists. The last line is `end`.
set -euo pipefail

STATE=/var/lib/kubeadm-ha

# files DIRECTORY PATTERN…: the names are relative to DIRECTORY.
files() (
  cd "$1" 2>/dev/null || return 0
  # shellcheck disable=SC2068  # expand the patterns
  for file in ${@:2}; do
    [ ! -f "$file" ] || echo "file $file $(base64 -w 0 <"$file")"
  done
)

collect_control_plane() {
  files /etc/kubernetes 'pki/*.crt' pki/etcd/identity.pem pki/apiserver-etcd-client.key 'security/*.yaml'
  # In the certificate mode `kubeadm`, these keys never leave the nodes.
  [ -e "$STATE/authority" ] || [ -e "$STATE/downloaded" ] || files /etc/kubernetes pki/{ca,front-proxy-ca,etcd/ca,sa}.key
  files /etc/containerd config.toml 'certs.d/*/*'
  files /etc/apt/sources.list.d 'kubeadm-ha-*'
  files /etc/yum.repos.d 'kubeadm-ha-*'
  echo "file containerd-version $(containerd --version | base64 -w 0)"
}

main() {
  files "$STATE" takeovers member etcd load-balancer authority downloaded bundle mirrors 'recovery/*/*'
  files /etc/kubernetes pki/{,etcd/}ca.crt 'patches/*'
  files /etc/kubeadm-ha renewal 'backup/*'
  files /etc/systemd/system etcd.service kubeadm-ha-backup.timer '*.service.d/kubeadm-ha*.conf'
  files /etc/keepalived keepalived.conf
  [ ! -f /etc/kubernetes/pki/apiserver.crt ] || collect_control_plane
  echo end
}

main "$@" </dev/null
