#!/usr/bin/env bash
# Prints the folder with the root file system of the test VM, a Debian 13 with its cloud kernel, and installs QEMU. The
# first call bootstraps it from Debian's packages. Needs root on x86-64.
set -euo pipefail
# shellcheck source=../../../lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../lab/lib.sh"

PACKAGES=linux-image-cloud-amd64,systemd-sysv,systemd-timesyncd,udev,dbus,openssh-server,apparmor,firewalld
PACKAGES+=,ca-certificates,curl,openssl,kmod,procps,iproute2,iptables,nftables,conntrack

bootstrap() {
  apt_install mmdebstrap debian-archive-keyring
  say "bootstrapping Debian 13 for the virtual machine (2 min)"
  logged mmdebstrap --variant=minbase --include="$PACKAGES" trixie "$1"
  rm -f "$1"/etc/ssh/ssh_host_*
}

main() {
  local dir
  [[ $ARCH == amd64 && $EUID == 0 ]] || die "the suite vm needs root on an x86-64 machine"
  apt_install qemu-system-x86 e2fsprogs
  dir=$CACHE/vm/trixie-$(key "$ROOT/test/e2e/vm/image.sh")
  make_aside "$dir" bootstrap
  echo "$dir"
}

main "$@"
