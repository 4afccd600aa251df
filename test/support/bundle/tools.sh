#!/usr/bin/env bash
# Installs skopeo, and prints the path of Debian's docker-registry. That package is only unpacked, because installing it
# would start a registry on this machine.
set -euo pipefail
# shellcheck source=lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"

unpack_registry() {
  logged apt-get -o DPkg::Lock::Timeout=300 update
  (cd "$1" && logged apt-get download docker-registry && dpkg-deb --extract ./*.deb . && rm ./*.deb)
}

main() {
  apt_install skopeo
  make_aside "$CACHE/docker-registry" unpack_registry
  echo "$CACHE/docker-registry/usr/bin/docker-registry"
}

main "$@"
