#!/usr/bin/env bash
# Checks that a load balancer can start without a conflict with the machine's other services. Sourced, never run.
load load-balancer/service

# ports_refuse_taken KIND: fails if a different process listens on port 6443. A service that kubeadm-ha manages is
# allowed, because it is stopped later. On a control-plane node, an API server that shares the port is allowed too.
ports_refuse_taken() {
  local holder
  while read -r holder; do
    if [ "$holder" = "$1" ] || [ -e "$(service_drop_in "$holder")" ]; then continue; fi
    if [ "$holder" != kube-apiserver ] || ! service_is_colocated; then
      fail "port 6443 on $(hostname) is already in use by $holder" "a port that is free or used by $1" \
        "stop $holder, or use a different machine; then run 'pulumi up' again"
    fi
    grep -qs -- --permit-port-sharing=true "$MANIFESTS/kube-apiserver.yaml" ||
      fail "the API server on $(hostname) does not share port 6443" \
        "a new machine, or a cluster that was created with load balancers on its control-plane nodes" \
        "keep the load balancer that this cluster was created with"
  done < <(ss -Hltnp 'sport = :6443' | sed -n 's/.*(("\([^"]*\)".*/\1/p')
}

# ports_refuse_used KIND: fails if KIND already serves other ports, because replacing its configuration would break those
# services. Port 6443 is allowed, and so is port 80 for NGINX's default page.
ports_refuse_used() {
  local own='^6443$' ports
  [ ! -e "$(service_drop_in "$1")" ] || return 0
  [ "$1" != nginx ] || own='^(6443|80)$'
  ports=$(ss -Hltnp | awk -v program="((\"$1\"" -v own="$own" '
    index($0, program) { sub(/.*:/, "", $4); if ($4 !~ own) print $4 }' | sort -nu | paste -sd ' ')
  [ -z "$ports" ] ||
    fail "$1 on $(hostname) already listens on port ${ports// /, }, which the new configuration would close" \
      "a load balancer that serves only the Kubernetes API" \
      "use a different machine, or remove those listeners from $1 and reload it; then run 'pulumi up' again"
}

# Fails if the port of the node's API proxy is in use. A different HAProxy would share the port without an error.
ports_refuse_node_local() {
  local holder
  ! systemctl is-active --quiet kubeadm-ha-api-proxy || return 0
  holder=$(ss -Hltnp 'sport = :7445' | sed -n '1s/.*(("\([^"]*\)".*/\1/p')
  [ -z "$holder" ] || fail "port 7445 on $(hostname) is already in use by $holder" "a free port for the API proxy" \
    "stop $holder, or use a different machine; then run 'pulumi up' again"
}
