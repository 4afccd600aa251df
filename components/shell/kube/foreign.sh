#!/usr/bin/env bash
# What others have on this machine, which nobody here may touch. Sourced, never run. Input: as node.sh.
load shell/kube/node

# Fails when the machine belongs to a cluster with another CA, be it for one of its purposes only. An empty file, which
# a full disk leaves of one, is nobody's.
foreign_refuse_cluster() {
  local file found expected
  for file in ca.crt front-proxy-ca.crt etcd/ca.crt; do
    if [ ! -s "$PKI/$file" ] || [ ! -f "$INPUT/pki/$file" ]; then continue; fi
    found=$(node_fingerprint "$PKI/$file")
    expected=$(node_fingerprint "$INPUT/pki/$file")
    [ "$found" = "$expected" ] || fail \
      "$(hostname) belongs to another cluster: its CA ($PKI/$file) has SHA-256 ${found:0:16}…" \
      "no cluster, or the one whose CA has SHA-256 ${expected:0:16}…" \
      "$(foreign_fix)"
  done
}

foreign_fix() {
  printf '%s' \
    "a cluster's authorities never change in its life: set back what was changed about them; or take the machine " \
    "off the list of that cluster, which resets it; if nobody has that any more, run " \
    "'kubeadm reset --force && rm -rf /etc/kubernetes /var/lib/kubeadm-ha' on $(hostname), then 'pulumi up' again"
}

# Fails where others made this machine a control plane of this very cluster, whose CAs were given to us, or run an etcd
# of their own here: it looks like a half-done join, and would be cleared. On one of ours NODE_SECURITY is there before
# kubeadm begins.
foreign_refuse_control_plane() {
  [ ! -d "$NODE_SECURITY" ] || return 0
  if [ -e "$MANIFESTS/kube-apiserver.yaml" ] && cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt"; then
    fail "$(hostname) is a control plane of this cluster already, and not made by kubeadm-ha" \
      "a machine in no cluster" \
      "'kubeadm-ha adopt' takes a cluster over that others made; its CAs stay where they are"
  fi
  [ -n "$NODE_ETCD_DATA" ] && [ -e "$NODE_ETCD_DATA/member" ] && [ -n "$(ss -Hltn 'sport = :2379')" ] || return 0
  fail "an etcd runs on $(hostname) that is not this cluster's, with data in $NODE_ETCD_DATA" "no other etcd there" \
    "name another machine, or end that etcd and move $NODE_ETCD_DATA/member away, then 'pulumi up' again"
}
