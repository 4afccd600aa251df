#!/usr/bin/env bash
# Collects facts about a machine for `kubeadm-ha adopt` and `kubeadm-ha init`. Changes nothing.
#
#   node.sh [cluster|host]
#
# cluster: also read the Nodes and the configuration, on a control-plane node. host: also describe the operating system
# and the networks.
#
# Prints one line per fact, as KIND VALUE…. The last line is `end`. Never prints a private key.
set -euo pipefail

PKI=/etc/kubernetes/pki MANIFESTS=/etc/kubernetes/manifests STATE=/var/lib/kubeadm-ha
export KUBECONFIG=/etc/kubernetes/admin.conf

# Prints:
#   node NAME                 the node name in the kubelet's client certificate
#   version VERSION           the version of kubeadm
#   missing PROGRAM           for each required binary that is not installed
#   kubelet-flag NAME VALUE   for each flag in kubeadm-flags.env
#   socket                    if containerd's socket is at the default path
#   ours                      if kubeadm-ha already manages the node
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
  if [ -e "$STATE/member" ] && { [ ! -e "$STATE/adopted" ] || [ -e "$STATE/takeovers" ]; }; then echo ours; fi
}

# Prints "host-key TYPE KEY" for one of sshd's host keys, preferably Ed25519. RSA is the last choice, because Pulumi's
# command provider can verify an RSA host key only with SHA-1.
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

# Prints "flag NAME VALUE" for each kube-apiserver flag, and "etcd" if the node runs an etcd member. Prints
# "keyless FILE" for each missing key or certificate that all control-plane nodes must have. With an external etcd,
# etcdctl must be installed, because the node has no etcd image that contains etcdctl.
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

# Prints "document NAME BASE64" for the Nodes, the three ConfigMaps that kubeadm maintains, kube-proxy's DaemonSet,
# the CAs that aggregated API servers trust, and what kubeadm-ha has installed.
collect_cluster() {
  local name field
  print_document nodes nodes -o json
  for name in kubeadm-config:ClusterConfiguration kubelet-config:kubelet kube-proxy:config.conf; do
    field=${name#*:}
    print_document "${name%:*}" configmap "${name%:*}" -o "jsonpath={.data.${field//./\\.}}"
  done
  print_document kube-proxy-pod daemonset kube-proxy -o 'jsonpath={.spec.template.spec}'
  print_document allowlist configmap kubeadm-ha-nodes -o json
  print_document managed-labels configmap kubeadm-ha-settled -o json
  print_document addons configmaps -l kubeadm-ha/addon -o 'jsonpath={range .items[*]}- {.metadata.name}{"\n"}{end}'
  print_document aggregation configmap extension-apiserver-authentication -o 'jsonpath={.data}'
  print_document flannel daemonset flannel -n kube-flannel -o name
  print_document flannel-config configmap flannel -n kube-flannel -o 'jsonpath={.data.net-conf\.json}'
  print_document policy-engine configmap flannel -n kube-flannel -o 'jsonpath={.data.network-policy}'
  print_document dns daemonset coredns-local -o name
}

# print_document NAME ARGUMENT…: fails if the request fails, so that an error is not mistaken for a missing object.
print_document() {
  local content
  content=$(kubectl --request-timeout=10s -n kube-system get --ignore-not-found "${@:2}" | base64 -w 0)
  echo "document $1 $content"
}

# Prints "hostname NAME", "kernel RELEASE", "system ID VERSION", "address CIDR" for each address, "route CIDR" for each
# route, "nameserver ADDRESS", and "containerd distribution" if the distribution's own package is installed.
collect_host() {
  local ID="" VERSION_ID=""
  # shellcheck source=/dev/null
  [ ! -f /etc/os-release ] || . /etc/os-release
  printf '%s\n' "hostname $(uname -n)" "kernel $(uname -r)" "system $ID $VERSION_ID"
  echo "cpus $(nproc)"
  awk '$1 == "MemTotal:" { print "memory", int($2 / 1024) }' /proc/meminfo
  # IPv6 privacy addresses change regularly, so a node cannot use them.
  ip -o address show scope global | awk '!/ temporary / { print "address", $4 }'
  { ip -4 route show && { ip -6 route show || true; }; } | awk '$1 ~ /\// { print "route", $1 }'
  { cat /etc/resolv.conf /run/systemd/resolve/resolv.conf 2>/dev/null || true; } |
    awk '$1 == "nameserver" { print $1, $2 }'
  if [[ $(dpkg-query -s containerd 2>/dev/null) == *"ok installed"* ]] || rpm -q containerd >/dev/null 2>&1; then
    echo "containerd distribution"
  fi
}

main() {
  collect_software
  collect_host_key
  collect_control_plane
  [ "${1:-}" != cluster ] || collect_cluster
  [ "${1:-}" != host ] || collect_host
  echo end
}

main "$@" </dev/null
