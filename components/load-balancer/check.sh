#!/usr/bin/env bash
# keepalived's health checks for the load balancer on this machine. They run as an unprivileged user.
#
#   check.sh proxy    succeeds if a process listens on port 6443
#   check.sh api      succeeds if the load balancer reaches a ready API server of this cluster, through the unlogged
#                     port 8405
set -euo pipefail

CA=/etc/keepalived/kubernetes-ca.crt

main() {
  case $1 in
    # Do not connect, because the load balancer would forward the connection to an API server.
    proxy) ss -Hltn 'sport = :6443' | grep -q . ;;
    # An API server returns 401 if anonymous requests are disabled.
    api) curl --silent --output /dev/null --write-out '%{http_code}' --max-time 2 --noproxy '*' --cacert "$CA" \
      --resolve kubernetes:8405:127.0.0.1 https://kubernetes:8405/readyz | grep -qxE '200|401' ;;
    *) return 2 ;;
  esac
}

main "$@" </dev/null
