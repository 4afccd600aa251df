#!/usr/bin/env bash
# Installs etcd on this machine, without a container runtime or a kubelet.
#
#   install-etcd.sh bundle SOURCE SHA256    from a bundle: a directory on the machine, or an HTTP(S) URL
#   install-etcd.sh archive SOURCE SHA256   from an etcd release archive: a file on the machine, or an HTTP(S) URL
#   install-etcd.sh preinstalled            only checks that etcd is installed
#
# SHA256 is the checksum of the bundle's SHA256SUMS file, or of the archive.
# Input: proxy.env, if a proxy is configured.
# Guarantees: only files that match their checksum are installed. Software that is already installed is not downloaded
# again. A machine that runs an etcd member is not changed, because the rollout updates it.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/software

main() {
  local found
  if systemctl is-active --quiet etcd && [ -f "$STATE/etcd" ]; then
    say "$(hostname) is already an etcd member; the rollout applies any changes"
    return
  fi
  etcd_software_install "$@"
  found=$(etcd_software_check)
  say "etcd $found is installed on $(hostname) (took $SECONDS s)"
}

main "$@" </dev/null
