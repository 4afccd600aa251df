#!/usr/bin/env bash
# Writes a tar archive of the packet filter tools to standard output: iptables (nft and legacy), nft, ipset and
# conntrack with all their libraries, and sh, cp, sleep and timeout for hooks. Runs in a container of the machine image,
# because the versions in its distribution are known to work together.
#
# /etc/protocols is required. Without it, nft lists protocols as numbers and kube-proxy does not recognize its own table
# entries, so Services stop working on the node whenever kube-proxy starts.
set -euo pipefail

main() {
  local file
  # The machines themselves have no ipset, like most cloud images.
  { apt-get update && apt-get install -y --no-install-recommends ipset; } >&2
  {
    printf '%s\n' /bin /sbin /lib /lib64 # links into /usr
    for file in /usr/sbin/{ip,ip6}tables{,-nft,-legacy}{,-save,-restore} /usr/sbin/xtables-{nft,legacy}-multi \
      /usr/sbin/{nft,ipset,conntrack} /usr/bin/{sh,dash,cp,sleep,timeout} \
      /etc/alternatives/ip{,6}tables{,-save,-restore} /etc/protocols \
      /usr/lib/*/xtables/*.so; do
      echo "$file"
      libraries "$file"
    done
  } | sort -u | tar --mtime=@0 --owner=0 --group=0 --numeric-owner -cf - -C / --no-recursion -P -T -
}

# libraries FILE: lists the shared libraries that FILE needs. For a symbolic link, it lists the link and its target.
libraries() {
  local library
  while read -r library; do
    library=/usr${library#/usr}
    echo "$library"
    readlink -f "$library"
  done < <(ldd "$(readlink -f "$1")" | grep -oE '/[^ ]+')
}

main
