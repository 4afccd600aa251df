#!/usr/bin/env bash
# Re-encrypts every Secret with the first encryption key, after all control-plane nodes have the configured keys.
#
#   rewrite-secrets.sh KEYS
#
# KEYS: the key names, comma-separated. New data is encrypted with the first key.
# Input: pki/ca.crt, and either etcd-data-dir or etcd-endpoints. Runs on any control-plane node.
# Guarantees: the content of the Secrets does not change. No Secret is rewritten until every API server encrypts with
# the first key.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/kube/encryption

# under KEY: succeeds if every Secret is encrypted with KEY. Prints the keys that are in use.
under() {
  encryption_read_in_use || return 1
  echo "Secrets are encrypted with $(paste -sd, "$ENCRYPTION_IN_USE")"
  ! grep -qvxF -- "$1" "$ENCRYPTION_IN_USE"
}

# rewritten KEY: writes every Secret back unchanged. A conflict is harmless, because the concurrent write has already
# re-encrypted that Secret.
rewritten() {
  ! under "$1" || return 0
  kube --request-timeout=120s get secrets --all-namespaces -o json |
    kube --request-timeout=120s replace -f - >/dev/null 2>&1 || true
  under "$1"
}

main() {
  local keys=$1 first=${1%%,*}
  kube_require_here
  begin "checking which keys the Secrets are encrypted with"
  if [ "$keys" = "$first" ] && under "$first" >/dev/null; then return; fi
  PAUSE=3 poll 200 "every API server to encrypt with the key $first" encryption_loaded_everywhere \
    "$(encryption_sum "$ENCRYPTION_FILE")"
  begin "re-encrypting the Secrets with the key $first"
  # kubectl holds all Secrets in memory at once, so it needs normal garbage collection.
  export GOGC=100
  poll 600 "every Secret to be encrypted with the key $first" rewritten "$first"
  say "every Secret is encrypted with the key $first"
}

main "$@" </dev/null
