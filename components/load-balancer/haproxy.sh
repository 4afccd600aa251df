#!/usr/bin/env bash
# HAProxy on this machine. Sourced, never run.
load load-balancer/service

# Guarantees that HAProxy is installed and accepts the new configuration.
haproxy_prepare() {
  if ! { command -v haproxy && command -v socat; } >/dev/null; then packages_install haproxy socat; fi
  service_allow haproxy_connect_any "HAProxy from port 6443"
  service_configure haproxy "$INPUT/ca.crt" /etc/haproxy/kubernetes-ca.crt
  logged load-balancer haproxy -c -f "$INPUT/haproxy.cfg" ||
    fail "HAProxy $(haproxy -v | awk '{ print $3; exit }') refuses the configuration; nothing was changed" \
      "2.2 or later" "use a later release of the system, or cluster.loadBalancer.kind: nginx"
}

# API servers whose certificate is of the CA that HAProxy has would all count as down from the moment on when it gets
# another one.
haproxy_refuse_other_ca() {
  local known=/etc/haproxy/kubernetes-ca.crt up
  # One more beside it is how a CA is changed for another one.
  if [ ! -f "$known" ] || ! grep -qvxFf "$INPUT/ca.crt" "$known"; then return 0; fi
  up=$(echo "show servers state" | socat - /run/haproxy/admin.sock 2>/dev/null |
    awk '$2 == "control-planes" && $6 == 2 { up = $4 } END { print up }') || return 0
  # One that is taken away again is done with once an API server is known by what is left.
  [ -z "$up" ] || curl -q -s -o /dev/null --noproxy '*' --max-time 2 --cacert "$INPUT/ca.crt" \
    --resolve kubernetes:8405:127.0.0.1 https://kubernetes:8405/readyz ||
    fail "a living cluster with another CA is behind $(hostname): $up serves it" "the CA that it was made with" \
      "a cluster's authorities never change in its life: set back what was changed about them"
}

haproxy_run() {
  service_configure haproxy "$INPUT/haproxy.cfg" /etc/haproxy/haproxy.cfg
  write_if_changed "$INPUT/down-state" /etc/haproxy/down-state || true
  # After a boot nothing is known of any back end, whatever an older state file says.
  cat >"$INPUT/haproxy.service.conf" <<'UNIT'
[Unit]
StartLimitIntervalSec=0

[Service]
# Where not all packages make it.
ExecStartPre=/bin/mkdir -p /run/haproxy
# Where the disk is full all is well after the first checks, too.
ExecStartPre=-/usr/bin/install -m 0644 /etc/haproxy/down-state /var/lib/haproxy/server-state
Restart=always
RestartSec=250ms
UNIT
  service_run haproxy
}

# Leaves the state to reload with: as it is now for a back end that stays at its address, down for any other. One that
# runs with somebody's configuration may not tell.
haproxy_reloads() {
  local state=/var/lib/haproxy/server-state
  echo "show servers state" | socat - /run/haproxy/admin.sock >"$INPUT/now" 2>/dev/null || : >"$INPUT/now"
  awk 'FILENAME == ARGV[1] { if ($2 == "control-planes") known[$4 " " $5] = $0; next }
       (($4 " " $5) in known) { print known[$4 " " $5]; next }
       { print }' "$INPUT/now" "$INPUT/down-state" >"$state.new"
  mv -f "$state.new" "$state"
}
