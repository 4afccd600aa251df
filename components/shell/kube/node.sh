#!/usr/bin/env bash
# Identifies the cluster that this node belongs to, and manages the files that kubeadm reads. Sourced, never run.
# Input: pki/, and optionally etcd-data-dir, patches/ and security/.
load shell/host/instance shell/host/baseline shell/host/ca

NODE_SECURITY=/etc/kubernetes/security
NODE_PATCHES=/etc/kubernetes/patches
# The data directory of the stacked etcd member. Empty if etcd is external; the node then manages no etcd members.
NODE_ETCD_DATA=$(cat "$INPUT/etcd-data-dir" 2>/dev/null || true)
# A file with the checksum of the cluster's CA certificate. Written when `kubeadm init` or `kubeadm join` has finished.
NODE_MARKER=$STATE/member
# These files are used only if the CA keys are on the nodes and not in the Pulumi state. NODE_AUTHORITY exists if
# kubeadm generated the CAs on this node. NODE_DOWNLOADED exists if this node downloaded them from another node.
# shellcheck disable=SC2034  # used by the scripts that load this library
NODE_AUTHORITY=$STATE/authority NODE_DOWNLOADED=$STATE/downloaded
# This file exists from the adoption of an existing node until kubeadm-ha first updates the node.
# shellcheck disable=SC2034
NODE_ADOPTED=$STATE/adopted
# A find(1) expression for kubeadm's static pod manifests. The user may have others, such as a load balancer.
NODE_PODS=("(" -name etcd.yaml -o -name kube-apiserver.yaml -o -name kube-controller-manager.yaml -o
  -name kube-scheduler.yaml ")")
# The files in $PKI that all control-plane nodes share, and the directory that preserves them during `kubeadm reset`.
NODE_SHARED=(ca.crt ca.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key sa.key sa.pub)
NODE_KEPT=$STATE/shared
[ -n "$NODE_ETCD_DATA" ] || NODE_SHARED+=(apiserver-etcd-client.crt apiserver-etcd-client.key)

# node_version: prints the configured Kubernetes version.
node_version() {
  sed -n 's/^kubernetesVersion: v//p' "$INPUT/kubeadm.yaml"
}

node_fingerprint() {
  sha256sum "$1" | cut -d' ' -f1
}

# Succeeds if this machine has completed an init or a join as a control-plane node of this cluster.
node_is_member() {
  [ -f "$NODE_MARKER" ] && ca_has_checksum "$INPUT/pki/ca.crt" "$(cat "$NODE_MARKER")" &&
    [ -f /etc/kubernetes/kubelet.conf ] && [ -f "$MANIFESTS/kube-apiserver.yaml" ]
}

# Succeeds on a worker that has joined. A worker has no API server certificate.
node_is_worker() {
  [ -f "$NODE_MARKER" ] && [ -f /etc/kubernetes/kubelet.conf ] && [ ! -f "$PKI/apiserver.crt" ]
}

node_refuse_worker() {
  ! node_is_worker || fail "$(hostname) is a worker of this cluster" \
    "an unused machine for the new control-plane node" \
    "remove the machine from its worker pool and run 'pulumi up', which resets it; then add it to controlPlanes"
}

# node_own_name: prints the node name from the kubelet's client certificate, or nothing if the machine has not joined.
node_own_name() {
  read_x509 -noout -subject -nameopt multiline -in /var/lib/kubelet/pki/kubelet-client-current.pem 2>/dev/null |
    sed -n 's/^ *commonName *= system:node://p' || true
}

# node_is_another NODE: succeeds, with a message, if this machine is no longer NODE: it is now in a different cluster,
# has a different name or role, or is a different instance (such as the same host with a new address).
node_is_another() {
  local name
  name=$(node_own_name)
  if [ -f "$PKI/ca.crt" ] && ! cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    say "$(hostname) now belongs to a different cluster; leaving it unchanged"
  elif [ -n "$name" ] && [ "$name" != "$1" ]; then
    say "$(hostname) is now the node $name; leaving it unchanged"
  elif [ -f "$NODE_MARKER" ] || ! instance_has_another_role etcd load-balancer; then
    instance_is_another
  fi
}

# node_refuse_reset NODE: fails if the machine was reset after it was prepared. This can happen if one update removes a
# host under its old identity (such as its old address) and adds it under a new identity.
node_refuse_reset() {
  { [ -e /etc/sysctl.d/90-kubeadm-ha.conf ] && command -v kubeadm >/dev/null; } ||
    fail "$(hostname) was reset when it was removed from the cluster" "a machine that is prepared to join" \
      "$(node_again "$1")"
}

# node_again NODE: prints how to join the machine again, although the Pulumi state shows that it has already joined.
node_again() {
  echo "run 'kubeadm-ha repair --rerun join $1 --yes'"
}

# Succeeds if `kubeadm init` or `kubeadm join` has started on this machine, whether or not it finished. The API server
# key counts too, because kubeadm writes it first. If a full disk truncated that key, kubeadm would reject it on every
# retry.
node_has_traces() {
  [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/bootstrap-kubelet.conf ] ||
    compgen -G "$PKI/apiserver.*" >/dev/null ||
    { [ -n "$NODE_ETCD_DATA" ] && [ -e "$NODE_ETCD_DATA/member" ]; } ||
    [ -n "$(find "$MANIFESTS" "${NODE_PODS[@]}" -print -quit 2>/dev/null)" ]
}

# node_refuse_old_kernel FILE: fails if FILE sets kube-proxy's nftables mode and the kernel is too old for it.
# https://kubernetes.io/docs/reference/networking/virtual-ips/#proxy-mode-nftables
node_refuse_old_kernel() {
  ! grep -qE '^ *mode: "?nftables' "$1" || ! is_older "$(uname -r)" 5.13 ||
    fail "$(hostname) runs Linux $(uname -r)" "5.13 or later, which kube-proxy needs in nftables mode" \
      "boot a newer kernel, or set cluster.kubeProxy.mode to iptables"
}

# Installs the API server's configuration files. Each name contains a hash of the content, so a file never changes, and
# a new file has no effect until a manifest refers to it. The exception is encryption.yaml, which has a fixed name and
# is managed by encryption.sh.
node_place_security() {
  local file
  (umask 077 && mkdir -p "$NODE_SECURITY" /var/log/kubernetes/audit)
  for file in "$INPUT"/security/*; do
    [[ $file == */encryption* ]] || write_if_changed "$file" "$NODE_SECURITY/${file##*/}" 0600 || true
  done
}

# Deletes the API server's configuration files in $NODE_SECURITY that are no longer configured.
node_tidy_security() {
  local file
  for file in "$NODE_SECURITY"/*; do
    [ -e "$INPUT/security/${file##*/}" ] || rm -f "$file"
  done
}

# node_place_pki FILE: copies a file from the input to $PKI. Only root can read a key.
node_place_pki() {
  local mode=0644
  [[ $1 != *.key ]] || mode=0600
  write_if_changed "$INPUT/pki/$1" "$PKI/$1" "$mode" || true
}

# Installs the certificates, keys and other files that kubeadm uses instead of generating its own. If only the nodes
# have the CA keys, the input may contain nothing but the CA certificate.
node_place_shared() {
  local file
  node_restore_shared
  ca_use_given
  while read -r file; do
    node_place_pki "$file"
  done < <(cd "$INPUT/pki" && find . -type f -printf '%P\n')
  [ -f "$PKI/ca.key" ] ||
    fail "the cluster's CA key is missing on $(hostname)" "the key that an earlier step generated or downloaded" \
      "$(node_keyless_fix)"
  node_place_security
  node_place_patches
  # A dedicated file system contains lost+found, which makes kubeadm reject the directory as not empty. fsck recreates
  # lost+found when needed. If lost+found contains files, it is kept and kubeadm reports the error.
  [ -z "$NODE_ETCD_DATA" ] || rmdir "$NODE_ETCD_DATA/lost+found" 2>/dev/null || true
}

# Prints the advice for a missing CA key. A joining machine can download the key again, even after a reset.
node_keyless_fix() {
  if [ -f "$INPUT/join.yaml" ]; then
    node_again "$(cat "$INPUT/name")"
  else
    echo "if the first machine was replaced before the cluster was created, set 'generation' to a new value"
  fi
}

# Installs the kubeadm patches. Deletes the old directory first, because kubeadm applies every patch in it.
node_place_patches() {
  local file
  rm -rf "$NODE_PATCHES"
  # kubeadm requires a configured directory, even on a worker to which none of the cluster's patches applies.
  ! grep -qs '^patches:' "$INPUT"/*.yaml || mkdir -p "$NODE_PATCHES"
  [ -d "$INPUT/patches" ] || return 0
  for file in "$INPUT"/patches/*; do
    write_if_changed "$file" "$NODE_PATCHES/${file##*/}" 0600 || true
  done
}

# Cleans up after an incomplete init or join, on this machine only. The caller must remove the etcd member.
node_clear() {
  local others=$STATE/manifests
  node_keep_shared
  (umask 077 && mkdir -p "$others" "$MANIFESTS")
  find "$MANIFESTS" -name '*.yaml' ! "${NODE_PODS[@]}" -exec cp -p -t "$others" {} +
  logged reset kubeadm reset --force --skip-phases=remove-etcd-member \
    --cri-socket=unix:///run/containerd/containerd.sock ||
    fail "cannot clean up the incomplete installation on $(hostname)" "" "see $LOGS/reset.log on $(hostname)"
  [ -z "$NODE_ETCD_DATA" ] || rm -rf "$NODE_ETCD_DATA/member"
  cp -p "$others"/*.yaml "$MANIFESTS" 2>/dev/null || true
  rm -rf "$NODE_MARKER" "$STATE"/{applied,backup,disturbed-workloads,operation,renewing,repairing,reboot,stopped} "$others"
  node_restore_shared
}

# Copies the shared CAs and keys to $NODE_KEPT, because `kubeadm reset` deletes them. If the CA keys are not in the
# Pulumi state, this node may have the only copy. The copy is on disk so that it survives a crash.
node_keep_shared() {
  local file
  [ -f "$PKI/ca.key" ] && [ ! -d "$NODE_KEPT" ] || return 0
  rm -rf "$NODE_KEPT.new"
  (umask 077 && mkdir -p "$NODE_KEPT.new/etcd")
  for file in "${NODE_SHARED[@]}"; do
    [ ! -f "$PKI/$file" ] || cp -p "$PKI/$file" "$NODE_KEPT.new/$file"
  done
  # Sync to disk before and after the rename, because these files may be the only copy of the CA keys.
  sync -f "$NODE_KEPT.new" && mv "$NODE_KEPT.new" "$NODE_KEPT" && sync -f "$STATE"
}

node_restore_shared() {
  [ -d "$NODE_KEPT" ] || return 0
  mkdir -p "$PKI/etcd"
  cp -pr "$NODE_KEPT/." "$PKI/" && sync -f "$PKI"
  chmod 755 "$PKI" "$PKI/etcd"
  rm -rf "$NODE_KEPT"
}

# node_refuse_other_network NAMESPACES: if NAMESPACES includes kube-flannel, fails if a file in /etc/cni/net.d sorts
# before flannel's file. containerd uses the first file by name, so this node's pods could not reach other pods although
# the Node is Ready.
node_refuse_other_network() {
  local first
  [[ ,$1, == *,kube-flannel,* ]] || return 0
  first=$(find /etc/cni/net.d -maxdepth 1 \( -name '*.conf' -o -name '*.conflist' -o -name '*.json' \) -printf '%f\n' \
    2>/dev/null | LC_ALL=C sort | head -n 1) || true
  # Multus is allowed, because it delegates to the next CNI configuration.
  [[ -z $first || ! $first < 10-flannel.conflist ]] || grep -qs '"type": *"multus' "/etc/cni/net.d/$first" ||
    fail "/etc/cni/net.d/$first on $(hostname) belongs to a different CNI and takes precedence over flannel" \
      "no CNI configuration that sorts before flannel's" \
      "if the file is no longer needed, move it out of that directory"
}

# Removes a previous cluster's network state, which `kubeadm reset` leaves behind. Its Service rules and pod network
# would otherwise stay active until this cluster replaces them.
node_clear_network() {
  local family link
  for family in ip ip6; do
    nft delete table "$family" kube-proxy 2>/dev/null || true
  done
  for link in cni0 flannel.1 flannel-v6.1; do
    ip link delete "$link" 2>/dev/null || true
  done
  rm -rf /run/flannel /var/lib/cni /etc/cni/net.d/10-flannel.conflist
}

node_mark_member() {
  mkdir -p "${NODE_MARKER%/*}"
  baseline_record kubelet static_pods
  baseline_complete
  node_fingerprint "$PKI/ca.crt" >"$NODE_MARKER"
}
