#!/usr/bin/env bash
# Prints the path of promtool. If it is not installed, unpacks the distribution's package, because installing that
# package would start a Prometheus server.
set -euo pipefail
# shellcheck source=../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lab/lib.sh"

unpack() (
  local package=prometheus
  cd "$CACHE/tmp"
  logged flock "$CACHE/apt.lock" apt-get -o DPkg::Lock::Timeout=300 update
  [[ -z $(apt-cache madison promtool) ]] || package=promtool
  logged apt-get download "$package"
  dpkg-deb --extract "$package"_*.deb unpacked
  mv unpacked/usr/bin/promtool "$1"
)

command -v promtool || {
  make_aside "$CACHE/bin/promtool" unpack
  echo "$CACHE/bin/promtool/promtool"
}
