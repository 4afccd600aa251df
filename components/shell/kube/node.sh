#!/usr/bin/env bash
# A node of the cluster: whose machine this is, and the files that kubeadm finds here. Sourced, never run.
# Input: pki/, and where there is one etcd-data-dir, patches/ and security/.
load shell/host/instance

NODE_SECURITY=/etc/kubernetes/security
NODE_PATCHES=/etc/kubernetes/patches
# Where the stacked etcd member has its data. No such input: etcd has machines of its own, and its members are none of
# ours.
NODE_ETCD_DATA=$(cat "$INPUT/etcd-data-dir" 2>/dev/null || true)
# Written when init or join is through: the fingerprint of the cluster's CA.
NODE_MARKER=$STATE/member
# Says that kubeadm made the CAs here, and that nobody else has them; or that they came from such a machine.
NODE_AUTHORITY=$STATE/authority NODE_DOWNLOADED=$STATE/downloaded
# There from the moment on when a node that others made is taken over, until its first roll-out.
# shellcheck disable=SC2034
NODE_ADOPTED=$STATE/adopted
# The static pods that kubeadm makes, as find(1) takes them; there may be others, such as a load balancer of one's own.
NODE_PODS=("(" -name etcd.yaml -o -name kube-apiserver.yaml -o -name kube-controller-manager.yaml -o
  -name kube-scheduler.yaml ")")
# What control planes share, below PKI, and where it is kept while kubeadm clears that.
NODE_SHARED=(ca.crt ca.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key sa.key sa.pub)
NODE_KEPT=$STATE/shared
[ -n "$NODE_ETCD_DATA" ] || NODE_SHARED+=(apiserver-etcd-client.crt apiserver-etcd-client.key)

# node_version: the version of Kubernetes that is configured.
node_version() {
  sed -n 's/^kubernetesVersion: v//p' "$INPUT/kubeadm.yaml"
}

node_fingerprint() {
  sha256sum "$1" | cut -d' ' -f1
}

# Succeeds when an earlier init or join of this very cluster was finished on this machine.
node_is_member() {
  [ -f "$NODE_MARKER" ] && [ "$(cat "$NODE_MARKER")" = "$(node_fingerprint "$INPUT/pki/ca.crt")" ] &&
    [ -f /etc/kubernetes/kubelet.conf ] && [ -f "$MANIFESTS/kube-apiserver.yaml" ]
}

# Succeeds on a worker that has joined: no API server ever had a certificate there.
node_is_worker() {
  [ -f "$NODE_MARKER" ] && [ -f /etc/kubernetes/kubelet.conf ] && [ ! -f "$PKI/apiserver.crt" ]
}

# node_own_name: what the kubelet here is in its cluster; nothing where it is in none.
node_own_name() {
  openssl x509 -noout -subject -nameopt multiline -in /var/lib/kubelet/pki/kubelet-client-current.pem 2>/dev/null |
    sed -n 's/^ *commonName *= system:node://p' || true
}

# node_is_another NODE: whether this machine is in another cluster by now, in this one under another name, or another
# instance to the stack, as with another address of the same host; says so.
node_is_another() {
  local name
  name=$(node_own_name)
  if [ -f "$PKI/ca.crt" ] && ! cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    say "$(hostname) belongs to another cluster now; it is left as it is"
  elif [ -n "$name" ] && [ "$name" != "$1" ]; then
    say "$(hostname) is $name of the cluster now; it is left as it is"
  elif [ -f "$NODE_MARKER" ] || ! instance_has_another_role etcd load-balancer; then
    instance_is_another
  fi
}

# node_refuse_reset NODE: one that leaves as another machine than it is now (by another address, say) may be reset after
# it was made ready to join again.
node_refuse_reset() {
  { [ -e /etc/sysctl.d/90-kubeadm-ha.conf ] && command -v kubeadm >/dev/null; } ||
    fail "$(hostname) has left the cluster, and was reset for that" "a machine that is ready to join" \
      "$(node_again "$1")"
}

# node_again NODE: what has a machine join that the stack takes for a member.
node_again() {
  local step steps=("$1-prepare" "$1-stage" "$1-join" "rollout-$1")
  ! node_has_authority || steps+=(upload "$1-download")
  printf 'pulumi up'
  for step in "${steps[@]}"; do printf " --replace '**-%s'" "$step"; done
}

# Whether kubeadm shares the CAs' keys: on a control plane that made them or got them, or joins and was sent none.
node_has_authority() {
  [ -f "$NODE_AUTHORITY" ] || [ -f "$NODE_DOWNLOADED" ] ||
    { [ -f "$INPUT/join.yaml" ] && [ -f "$INPUT/kubeadm.yaml" ] && [ ! -f "$INPUT/pki/ca.key" ]; }
}

# Succeeds when kubeadm has begun something here, finished or not. Its first own file on a control plane is the API
# server's key, and one that a full disk cut short it would take for somebody's, and refuse for ever.
node_has_traces() {
  [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/bootstrap-kubelet.conf ] ||
    compgen -G "$PKI/apiserver.*" >/dev/null ||
    { [ -n "$NODE_ETCD_DATA" ] && [ -e "$NODE_ETCD_DATA/member" ]; } ||
    [ -n "$(find "$MANIFESTS" "${NODE_PODS[@]}" -print -quit 2>/dev/null)" ]
}

# node_refuse_old_kernel FILE: fails where that configures a kube-proxy which this kernel is too old for.
# https://kubernetes.io/docs/reference/networking/virtual-ips/#proxy-mode-nftables
node_refuse_old_kernel() {
  ! grep -qE '^ *mode: "?nftables' "$1" || ! is_older "$(uname -r)" 5.13 ||
    fail "$(hostname) has Linux $(uname -r)" "5.13 or later, for a kube-proxy that uses nftables" \
      "boot a later kernel, or set cluster.kubeProxy.mode to iptables"
}

# What API servers read apart from certificates. Names carry the content's fingerprint: none of them ever changes, and
# another one is not read before a manifest names it. encryption.yaml alone has a fixed name; what becomes of it is
# decided elsewhere.
node_place_security() {
  local file
  (umask 077 && mkdir -p "$NODE_SECURITY" /var/log/kubernetes/audit)
  for file in "$INPUT"/security/*; do
    [[ $file == */encryption* ]] || write_if_changed "$file" "$NODE_SECURITY/${file##*/}" 0600 || true
  done
}

# Those that no manifest names any more.
node_tidy_security() {
  local file
  for file in "$NODE_SECURITY"/*; do
    [ -e "$INPUT/security/${file##*/}" ] || rm -f "$file"
  done
}

# node_place_pki FILE: below PKI; a key is for root alone.
node_place_pki() {
  local mode=0644
  [[ $1 != *.key ]] || mode=0600
  write_if_changed "$INPUT/pki/$1" "$PKI/$1" "$mode" || true
}

# The files that kubeadm takes as they are instead of making its own: those of the input, which may be none but the CA's
# certificate, where the machines alone have the keys.
node_place_shared() {
  local file
  node_restore_shared
  while read -r file; do
    node_place_pki "$file"
  done < <(cd "$INPUT/pki" && find . -type f -printf '%P\n')
  [ -f "$PKI/ca.key" ] ||
    fail "the key of the cluster's CA is not on $(hostname)" "what was made or downloaded there before" \
      "$(node_keyless_fix)"
  node_place_security
  node_place_patches
  # A file system of its own has one, and kubeadm takes the directory for used. fsck makes it again when it needs it;
  # one with something in it stays, and kubeadm says so.
  [ -z "$NODE_ETCD_DATA" ] || rmdir "$NODE_ETCD_DATA/lost+found" 2>/dev/null || true
}

# A machine that joins gets it again, also after somebody has reset it.
node_keyless_fix() {
  if [ -f "$INPUT/join.yaml" ]; then
    node_again "$(cat "$INPUT/name")"
  else
    echo "where no cluster was made yet and its first machine was replaced: set 'generation' to another value"
  fi
}

# kubeadm applies whatever is in its directory.
node_place_patches() {
  local file
  rm -rf "$NODE_PATCHES"
  [ -d "$INPUT/patches" ] || return 0
  for file in "$INPUT"/patches/*; do
    write_if_changed "$file" "$NODE_PATCHES/${file##*/}" 0600 || true
  done
}

# Clears what a half-done init or join left, on this machine only. etcd's member list is the caller's business.
node_clear() {
  local others=$STATE/manifests
  node_keep_shared
  (umask 077 && mkdir -p "$others" "$MANIFESTS")
  find "$MANIFESTS" -name '*.yaml' ! "${NODE_PODS[@]}" -exec cp -p -t "$others" {} +
  logged reset kubeadm reset --force --skip-phases=remove-etcd-member \
    --cri-socket=unix:///run/containerd/containerd.sock ||
    fail "the half-done installation on $(hostname) could not be cleared" "" "see $LOGS/reset.log on $(hostname)"
  [ -z "$NODE_ETCD_DATA" ] || rm -rf "$NODE_ETCD_DATA/member"
  cp -p "$others"/*.yaml "$MANIFESTS" 2>/dev/null || true
  rm -rf "$NODE_MARKER" "$STATE/applied" "$STATE/backup" "$others"
  node_restore_shared
}

# `kubeadm reset` empties the directory. Where kubeadm shares the certificates nobody brings them again, and the first
# machine's are the only ones: they are kept beside meanwhile, on disk, for a machine may crash in between.
node_keep_shared() {
  local file
  [ -f "$PKI/ca.key" ] && [ ! -d "$NODE_KEPT" ] || return 0
  rm -rf "$NODE_KEPT.new"
  (umask 077 && mkdir -p "$NODE_KEPT.new/etcd")
  for file in "${NODE_SHARED[@]}"; do
    [ ! -f "$PKI/$file" ] || cp -p "$PKI/$file" "$NODE_KEPT.new/$file"
  done
  # The files, not just the directory: in mode kubeadm there is no other copy.
  sync -f "$NODE_KEPT.new" && mv "$NODE_KEPT.new" "$NODE_KEPT" && sync -f "$STATE"
}

node_restore_shared() {
  [ -d "$NODE_KEPT" ] || return 0
  mkdir -p "$PKI/etcd"
  cp -pr "$NODE_KEPT/." "$PKI/" && sync -f "$PKI"
  chmod 755 "$PKI" "$PKI/etcd"
  rm -rf "$NODE_KEPT"
}

# node_refuse_other_network NAMESPACES: of the files there containerd takes the first by name, and another network's
# would keep the pods of this machine from all others while its Node is Ready.
node_refuse_other_network() {
  local first
  [[ ,$1, == *,kube-flannel,* ]] || return 0
  first=$(find /etc/cni/net.d -maxdepth 1 \( -name '*.conf' -o -name '*.conflist' -o -name '*.json' \) -printf '%f\n' \
    2>/dev/null | LC_ALL=C sort | head -n 1) || true
  # Multus is in front of another one, and hands on to it.
  [[ -z $first || ! $first < 10-flannel.conflist ]] || grep -qs '"type": *"multus' "/etc/cni/net.d/$first" ||
    fail "/etc/cni/net.d/$first on $(hostname) is of another network, and comes before flannel's" "none before it" \
      "move it away, if nothing there needs it any more"
}

# What a former cluster left in the kernel, which `kubeadm reset` does not touch: its Services and its pod network would
# answer here until this cluster has written its own.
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
  node_fingerprint "$PKI/ca.crt" >"$NODE_MARKER"
}
