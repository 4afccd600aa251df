#!/usr/bin/env bash
# Starts this node's proxy to the API servers. Installs HAProxy from the distribution if it is missing. No arguments.
#
# Input: haproxy.cfg, kubeadm-ha-api-proxy.service, control-planes (see shell/kube/backends.sh), trusted.crt (the CAs
# with their issuers), pki/ca.crt. If configured: proxy.env.
# Guarantees: a node of a different cluster is rejected and not changed. The service haproxy and its configuration are
# not changed if HAProxy was already installed.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/backends shell/kube/foreign shell/host/baseline shell/host/original-files shell/host/packages
load shell/host/priority shell/host/unit shell/host/operation load-balancer/service load-balancer/ports

install_packages() {
  command -v socat >/dev/null || packages_install socat
  ! command -v haproxy >/dev/null || return 0
  original_save_enabled haproxy
  packages_install haproxy
  # Debian's package starts its own service.
  systemctl disable --quiet --now haproxy
}

main() {
  local unit=$BACKENDS_SERVICE.service
  foreign_refuse_cluster
  ports_refuse_node_local
  # A repair may still roll these files back.
  [[ $(operation_unfinished) != repair* ]] || operation_require rollout
  install_packages
  begin "configuring the API proxy on $(hostname)"
  service_allow haproxy_connect_any "HAProxy from connecting to port 6443"
  backends_lock
  backends_place "$INPUT/trusted.crt" ca.crt
  backends_render "$INPUT/control-planes" >"$INPUT/servers.cfg"
  logged load-balancer haproxy -c -f "$INPUT/haproxy.cfg" -f "$INPUT/servers.cfg" ||
    fail "HAProxy on $(hostname) rejects the configuration of the API proxy" "HAProxy 2.2 or later" \
      "use a newer release of the operating system"
  backends_place "$INPUT/haproxy.cfg" haproxy.cfg
  unit_install "$INPUT/$unit" "/etc/systemd/system/$unit" || true
  priority_raise "$BACKENDS_SERVICE"
  original_save_enabled "$BACKENDS_SERVICE"
  systemctl enable --quiet "$unit"
  backends_apply "$INPUT/control-planes" "$(date +%s)"
  baseline_record balancer
}

main "$@" </dev/null
