#!/usr/bin/env bash
# Checks name resolution on this machine, through DNS or /etc/hosts. Sourced, never run.

# The name servers to which systemd-resolved forwards queries.
# shellcheck disable=SC2034  # for the scripts that load this library
RESOLVER_UPSTREAM=/run/systemd/resolve/resolv.conf

# resolver_servers FILE…: prints the name servers in those files that exist.
resolver_servers() {
  { cat "$@" 2>/dev/null || true; } | awk '$1 == "nameserver" { print $2 }'
}

# resolver_await NAME [SECONDS]: waits until NAME, the DNS name of the API endpoint, resolves. Without this check,
# kubeadm would wait for minutes and then report a misleading error.
resolver_await() {
  local name=$1 end=$((SECONDS + ${2:-30}))
  begin "resolving $name"
  until getent ahosts "$name" >/dev/null; do
    [ "$SECONDS" -lt "$end" ] ||
      fail "$(hostname) cannot resolve $name, the DNS name of the API endpoint (cluster.endpointName)" \
        "'getent ahosts $name' prints the address of the load balancer" \
        "create the DNS record, or add the name to /etc/hosts on every node; then run 'pulumi up' again"
    sleep 1
  done
}
