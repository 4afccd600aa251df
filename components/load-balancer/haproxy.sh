#!/usr/bin/env bash
# Installs and configures HAProxy on this machine. Sourced, never run.
load load-balancer/service shell/host/packages shell/host/reload

# Installs HAProxy if it is missing, and validates the new configuration.
haproxy_prepare() {
  if ! { command -v haproxy && command -v socat; } >/dev/null; then packages_install haproxy socat; fi
  service_allow haproxy_connect_any "HAProxy from connecting to port 6443"
  reload_configure haproxy "$INPUT/ca.crt" /etc/haproxy/kubernetes-ca.crt
  logged load-balancer haproxy -c -f "$INPUT/haproxy.cfg" ||
    fail "HAProxy $(haproxy -v | awk '{ print $3; exit }') rejects the configuration; nothing was changed" \
      "HAProxy 2.2 or later" "use a newer release of the operating system, or set cluster.loadBalancer.kind: nginx"
}

# Fails if the new CA does not match the running API servers. HAProxy would mark all of them as down after the reload.
haproxy_refuse_other_ca() {
  local known=/etc/haproxy/kubernetes-ca.crt up
  # Adding a CA next to the current CA is allowed, because a CA rotation starts that way.
  if [ ! -f "$known" ] || ! grep -qvxFf "$INPUT/ca.crt" "$known"; then return 0; fi
  up=$(echo "show servers state" | socat - /run/haproxy/admin.sock 2>/dev/null |
    awk '$2 == "control-planes" && $6 == 2 { up = $4 } END { print up }') || return 0
  # Removing a CA is allowed if the remaining CAs verify a running API server.
  [ -z "$up" ] || curl -q -s -o /dev/null --noproxy '*' --max-time 2 --cacert "$INPUT/ca.crt" \
    --resolve kubernetes:8405:127.0.0.1 https://kubernetes:8405/readyz ||
    fail "the load balancer $(hostname) serves a running cluster with a different CA (its API server $up is up)" \
      "the CA that the cluster uses" \
      "revert your change to the certificate authorities; only a rotation can replace a CA (docs/certificates.md)"
}

haproxy_run() {
  reload_configure haproxy "$INPUT/haproxy.cfg" /etc/haproxy/haproxy.cfg
  write_if_changed "$INPUT/down-state" /etc/haproxy/down-state || true
  # Every HAProxy start resets its server state file to "all backends down", because the old state may be out of date.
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
  service_run haproxy haproxy_reloads
}

# Writes HAProxy's server state file before a reload. A backend with an unchanged name and address keeps its current
# state. All other backends start as down, and so do all backends if the current state cannot be read.
haproxy_reloads() {
  local state=/var/lib/haproxy/server-state
  echo "show servers state" | socat - /run/haproxy/admin.sock >"$INPUT/now" 2>/dev/null || : >"$INPUT/now"
  awk 'FILENAME == ARGV[1] { if ($2 == "control-planes") known[$4 " " $5] = $0; next }
       (($4 " " $5) in known) { print known[$4 " " $5]; next }
       { print }' "$INPUT/now" "$INPUT/down-state" >"$state.new"
  mv -f "$state.new" "$state"
}
