#!/usr/bin/env bash
# Detects a keepalived configuration that kubeadm-ha did not write. Sourced, never run.

VRRP_CONFIG=/etc/keepalived/keepalived.conf

# Succeeds if kubeadm-ha wrote the configuration. Every release has written both of these lines.
vrrp_is_ours() {
  grep -qsxF 'vrrp_instance kubernetes-api {' "$VRRP_CONFIG" && grep -qF '/check.sh api"' "$VRRP_CONFIG"
}

# Prints the VRRP instances, virtual servers and included files that kubeadm-ha did not configure, on one line.
vrrp_foreign() {
  local own=""
  [ -f "$VRRP_CONFIG" ] || return 0
  ! vrrp_is_ours || own=kubernetes-api
  # "@NAME" limits a line to one host.
  awk -v own="$own" '{ sub(/^[ \t]*@[^ \t]+/, ""); sub(/[{\r].*/, "") }
    $1 ~ /^(vrrp_instance|virtual_server|include[a-z]?)$/ && $2 != own { printf "%s%s %s", comma, $1, $2; comma = ", " }
  ' "$VRRP_CONFIG"
}

# Fails if replacing the configuration would remove addresses that a running keepalived manages.
vrrp_refuse_used() {
  local foreign
  foreign=$(vrrp_foreign)
  [ -n "$foreign" ] && systemctl is-active --quiet keepalived || return 0
  fail "keepalived on $(hostname) runs with settings that kubeadm-ha did not write: $foreign" \
    "no other use of keepalived, because kubeadm-ha replaces $VRRP_CONFIG" \
    "use a different machine, or remove those settings and reload keepalived; to keep your own load balancer for a new \
cluster, set controlPlaneEndpoint instead of loadBalancer.virtualAddress"
}
