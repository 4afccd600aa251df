#!/usr/bin/env bash
# Refuses a machine that has a cluster or an etcd member that this stack did not create. Sourced, never run.
# Input: the same as for node.sh.
load shell/kube/node

# Fails if any of the machine's CAs differs from this cluster's CA. An empty file, as left by a full disk, is ignored.
foreign_refuse_cluster() {
  local file found expected
  for file in ca.crt front-proxy-ca.crt etcd/ca.crt; do
    if [ ! -s "$PKI/$file" ] || [ ! -f "$INPUT/pki/$file" ]; then continue; fi
    found=$(node_fingerprint "$PKI/$file")
    expected=$(node_fingerprint "$INPUT/pki/$file")
    [ "$found" = "$expected" ] || fail \
      "$(hostname) belongs to a different cluster: its CA ($PKI/$file) has SHA-256 ${found:0:16}…" \
      "a machine that is in no cluster, or in the cluster whose CA has SHA-256 ${expected:0:16}…" \
      "$(foreign_fix)"
  done
}

foreign_fix() {
  printf '%s' \
    "if you changed the CA settings, revert them, because only a rotation can replace a CA. Otherwise, remove the " \
    "machine from the other cluster's configuration, which resets it. If that stack no longer exists, run " \
    "'kubeadm reset --force && rm -rf /etc/kubernetes /var/lib/kubeadm-ha' on $(hostname), then run 'pulumi up' again"
}

# Fails if the machine runs an unrelated etcd, or is a control-plane node of this cluster that kubeadm-ha did not
# create. Both cases look like an incomplete join, so the cleanup before a join would delete their data. kubeadm-ha
# recognizes its own nodes by the directory $NODE_SECURITY, which it creates before kubeadm runs.
foreign_refuse_control_plane() {
  [ ! -d "$NODE_SECURITY" ] || return 0
  if [ -e "$MANIFESTS/kube-apiserver.yaml" ] && cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    fail "$(hostname) is already a control-plane node of this cluster, but kubeadm-ha did not create it" \
      "a machine that is in no cluster" \
      "use 'kubeadm-ha adopt' to manage an existing cluster; its CAs stay on its nodes"
  fi
  [ -n "$NODE_ETCD_DATA" ] && [ -e "$NODE_ETCD_DATA/member" ] && [ -n "$(ss -Hltn 'sport = :2379')" ] || return 0
  fail "$(hostname) runs an etcd that is not part of this cluster, with data in $NODE_ETCD_DATA" \
    "no other etcd on the machine" \
    "use a different machine, or stop that etcd and move $NODE_ETCD_DATA/member elsewhere; then run 'pulumi up' again"
}
