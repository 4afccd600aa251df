#!/usr/bin/env bash
# Writes a tar of the tools that Kubernetes' network tests run in their pods to standard output. Runs inside a machine.
set -euo pipefail

main() {
  local name tools=(bash curl dig getent nc ip ss)
  { apt-get update && apt-get install -y --no-install-recommends busybox-static bind9-dnsutils netcat-openbsd; } >&2
  cd "$(mktemp -d)"
  mkdir -p usr/bin etc uploads
  mkdir -m 1777 tmp
  ln -s usr/bin bin
  cp /etc/{passwd,group,nsswitch.conf,protocols,services} etc
  for name in busybox "${tools[@]}"; do cp "$(command -v "$name")" usr/bin; done
  for name in "${tools[@]}"; do ldd "usr/bin/$name"; done | grep -oE '/[^ ]+' | sort -u | xargs cp --parents -t .
  # The shell of Debian's BusyBox would run its own nc instead.
  ln -s bash usr/bin/sh
  for name in $(busybox --list); do [[ -e usr/bin/$name ]] || ln -s busybox "usr/bin/$name"; done
  # For `agnhost porter`. The tests do not verify this certificate.
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout localhost.key -out localhost.crt
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf - -- *
}

main
