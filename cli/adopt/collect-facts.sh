#!/usr/bin/env bash
# Looks at a node of a cluster that somebody made with kubeadm, and changes nothing.
#
#   collect-facts.sh [cluster]      cluster: on a control plane, what the cluster says of itself, too
#
# Prints a line for each fact, KIND VALUE…; `end` is the last one. No key is ever printed.
set -euo pipefail

# Of an SSH session that are for people: what sudo takes for the search path, and a language.
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
PKI=/etc/kubernetes/pki MANIFESTS=/etc/kubernetes/manifests
export KUBECONFIG=/etc/kubernetes/admin.conf

# node NAME, as the kubelet logs in; version VERSION of kubeadm; missing PROGRAM; kubelet-flag NAME VALUE, of those that
# kubeadm keeps; socket, where containerd is.
collect_software() {
  local program
  openssl x509 -noout -subject -nameopt multiline -in /var/lib/kubelet/pki/kubelet-client-current.pem 2>/dev/null |
    sed -n 's/^ *commonName *= system:node:/node /p' || true
  echo "version $(kubeadm version -o short 2>/dev/null || true)"
  for program in kubeadm kubelet kubectl containerd ctr runc openssl curl; do
    command -v "$program" >/dev/null || echo "missing $program"
  done
  tr -d '"' 2>/dev/null </var/lib/kubelet/kubeadm-flags.env | sed 's/^[A-Z_]*=//' | tr ' ' '\n' |
    sed -n 's/^--\([a-z-]*\)=\{0,1\}/kubelet-flag \1 /p' || true
  [ ! -S /run/containerd/containerd.sock ] || echo socket
  [ ! -e /var/lib/kubeadm-ha/member ] || [ -e /var/lib/kubeadm-ha/adopted ] || echo ours
}

# host-key TYPE KEY, of the files that sshd has; Ed25519 if there is one. RSA comes last, because
# Pulumi's provider can use it only with SHA-1.
collect_host_key() {
  local file type keys=""
  for file in $(sshd -T 2>/dev/null | awk '$1 == "hostkey" { print $2 }'); do
    keys+=$(ssh-keygen -y -f "$file" 2>/dev/null || true)$'\n'
  done
  for type in ssh-ed25519 ecdsa-sha2 ssh-rsa; do
    if [[ $keys == *"$type"* ]]; then
      awk -v type="$type" 'index($1, type) == 1 { print "host-key", $1, $2; exit }' <<<"$keys"
      return
    fi
  done
}

# flag NAME VALUE, of its API server; keyless FILE, of what control planes share; etcd, where it has a member. What an
# etcd elsewhere is asked with comes out of no image here.
collect_control_plane() {
  local file shared=(ca.key front-proxy-ca.key sa.key)
  [ -f "$MANIFESTS/kube-apiserver.yaml" ] || return 0
  sed -n 's/^ *- --\([a-z-]*\)=\(.*\)/flag \1 \2/p' "$MANIFESTS/kube-apiserver.yaml"
  if [ -f "$MANIFESTS/etcd.yaml" ]; then
    echo etcd
    shared+=(etcd/ca.key)
  else
    shared+=(etcd/ca.crt apiserver-etcd-client.crt apiserver-etcd-client.key)
    command -v etcdctl >/dev/null || echo "missing etcdctl"
  fi
  for file in "${shared[@]}"; do
    [ -s "$PKI/$file" ] || echo "keyless $file"
  done
}

# document NAME BASE64: Nodes as JSON, and the three configurations that kubeadm keeps in the cluster.
collect_cluster() {
  local name field
  echo "document nodes $(kubectl --request-timeout=10s get nodes -o json | base64 -w 0)"
  for name in kubeadm-config:ClusterConfiguration kubelet-config:kubelet kube-proxy:config.conf; do
    field=${name#*:}
    echo "document ${name%:*} $(kubectl --request-timeout=10s -n kube-system get configmap "${name%:*}" \
      -o "jsonpath={.data.${field//./\\.}}" | base64 -w 0)"
  done
}

main() {
  collect_software
  collect_host_key
  collect_control_plane
  [ "${1:-}" != cluster ] || collect_cluster
  echo end
}

main "$@" </dev/null
