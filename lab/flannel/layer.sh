#!/usr/bin/env bash
# Writes a tar of the tools in upstream's flannel image to standard output: BusyBox, as in Alpine, and the iptables
# wrapper. Runs inside a machine. `wrapper` holds iptables-wrapper.sh in base64.
set -euo pipefail

main() {
  local name
  cd "$(mktemp -d)"
  { apt-get update && apt-get download busybox-static; } >&2
  dpkg-deb -x busybox-static_*.deb package
  install -D -m 755 "$(find package -type f -name busybox -path '*/bin/*')" root/usr/bin/busybox
  for name in $(root/usr/bin/busybox --list); do
    [[ $name == busybox ]] || ln -s busybox "root/usr/bin/$name"
  done
  base64 -d <<<"${wrapper:?}" | install -D -m 755 /dev/stdin root/usr/sbin/iptables-wrapper
  for name in {ip,ip6}tables{,-save,-restore}; do ln -s iptables-wrapper "root/usr/sbin/$name"; done
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C root -cf - usr
}

main
