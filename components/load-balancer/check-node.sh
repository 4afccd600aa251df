#!/usr/bin/env bash
# keepalived's health check on a control-plane node. Succeeds if this node may hold the virtual IP: HAProxy is running,
# the node is neither removed nor cut off from the majority, and its own API server has been ready since the boot.
#
#   check-node.sh HOST      HOST: the node's address, in brackets if it is IPv6
#
# The last condition excludes a node that has not joined yet, and a node that was removed from etcd while it was
# powered off. Such a node may receive no VRRP advertisements, so it would claim the virtual IP as a second holder.
# Restarting the API server does not move the virtual IP, because a move closes the connections of all clients.
set -euo pipefail

WAS_READY=/run/kubeadm-ha-keepalived/was-ready

main() {
  # Check HAProxy's own port, because the API server also listens on port 6443.
  [ -n "$(ss -Hltn 'sport = :8405')" ]
  /etc/keepalived/check.sh majority
  [ ! -e "$WAS_READY" ] || return 0
  curl -q --silent --fail --output /dev/null --max-time 1.5 --noproxy '*' --cacert /etc/keepalived/kubernetes-ca.crt \
    --connect-to "kubernetes:6443:$1:6443" https://kubernetes:6443/readyz
  touch "$WAS_READY"
}

main "$@" </dev/null
