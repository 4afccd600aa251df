#!/bin/sh
# Behaves like the iptables of upstream's flannel image (kubernetes-sigs/iptables-wrappers), including its fault.
# The first call selects the backend that the kubelet uses, points the iptables links at it, and repeats the call. On a
# read-only file system it passes its own path to the backend as the subcommand, which the backend rejects.

backend=/usr/sbin/xtables-nft-multi
if /usr/sbin/xtables-legacy-multi iptables-save 2>/dev/null | grep -qE '^:KUBE-(IPTABLES-HINT|KUBELET-CANARY)'; then
  backend=/usr/sbin/xtables-legacy-multi
fi
for command in iptables iptables-save iptables-restore ip6tables ip6tables-save ip6tables-restore; do
  ln -sf "$backend" "/usr/sbin/$command" || exec "$backend" "$0" "$@"
done
exec "$0" "$@"
