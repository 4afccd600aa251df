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
load shell/kube/encryption shell/kube/api shell/kube/explain-webhook

STALE=$INPUT/stale

# find_stale KEY: writes NAMESPACE/NAME of each Secret that is not encrypted with KEY to $STALE.
find_stale() {
  encryption_read_secrets
  awk -v key="$1" '$1 "" != key { print $2 }' "$ENCRYPTION_SECRETS" >"$STALE"
}

# rewrite_batch NAMESPACE/NAME…: sends an empty patch for each Secret. The API server then stores the Secret again,
# because its key is outdated, and returns only metadata. Prints the first error. A deleted Secret is not an error.
rewrite_batch() {
  local paths
  printf -v paths '%s,' "${@/\///secrets/}"
  kube_curl "/api/v1/namespaces/{${paths%,}}" --request PATCH --data '{}' --max-time "$EXPLAIN_WEBHOOK_TIMEOUT" \
    --fail-early -A kubeadm-ha -H 'Content-Type: application/merge-patch+json' -w '\n%{http_code} %{url_effective}\n' \
    -H 'Accept: application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1, application/json' |
    awk '/^[{]"kind":"Status"/ { error = $0; sub(/.*"Failure","message":/, "", error) }
      /^[0-9]+ / && $1 != 200 && $1 != 404 && !failed++ { sub(/.*namespaces./, "", $2); print $2 ": " $1 " " error }
      END { exit failed > 0 }'
}

# etcd keeps the old value of each Secret until the API servers compact its history, which they do every five minutes.
# Without pauses, the rewrite could fill the database and stop all writes. etcd 3.5 does not report its quota.
has_space() {
  # etcdctl fails if any member is down, but still prints the others.
  { encryption_etcd endpoint status --write-out=fields || true; } | awk '
    $1 == "\"DBSizeInUse\"" { used = $3 } $1 == "\"DBSizeQuota\"" { quota = $3 }
    END {
      if (used == "") exit 1
      printf "%d of %d MiB are in use; if that stays so, increase etcd.quotaBackendBytes\n", used / 2^20, quota / 2^20
      exit quota > 0 && used > 0.9 * quota
    }'
}

rewrite_stale() {
  local batch total count=0 tell=$((SECONDS + 10))
  total=$(wc -l <"$STALE")
  while mapfile -t -n 50 batch && [ "${#batch[@]}" != 0 ]; do
    PAUSE=5 poll 900 "etcd to free the space of old revisions" has_space </dev/null
    CAUSE=explain_webhook poll 120 "the API server to re-encrypt Secrets" rewrite_batch "${batch[@]}" </dev/null
    count=$((count + ${#batch[@]}))
    [ "$SECONDS" -lt "$tell" ] || { say "re-encrypted $count of $total Secrets" && tell=$((SECONDS + 10)); }
  done <"$STALE"
}

main() {
  local keys=$1 first=${1%%,*} found
  kube_require_here
  # An adoption does not rewrite the Secrets.
  encryption_is_read || return 0
  # The next update relies on this step's success when it removes a key, even if `--exclude` has skipped the rollout.
  found=$(encryption_keys "$ENCRYPTION_FILE" | paste -sd,)
  [ "$found" = "$keys" ] ||
    fail "$(hostname) has the encryption keys $found" "$keys" "run 'pulumi up' without --target and --exclude"
  begin "checking which keys the Secrets are encrypted with"
  if [ "$keys" = "$first" ]; then
    find_stale "$first"
    [ -s "$STALE" ] || return 0
  fi
  PAUSE=3 poll 200 "every API server to encrypt with the key $first" encryption_loaded_everywhere \
    "$(encryption_sum "$ENCRYPTION_FILE")"
  begin "re-encrypting the Secrets with the key $first"
  find_stale "$first"
  rewrite_stale
  find_stale "$first"
  [ ! -s "$STALE" ] || fail "$(wc -l <"$STALE") Secrets still use an old key, such as $(head -n 1 "$STALE")" \
    "every Secret to be encrypted with the key $first" "keep the old keys, and run 'pulumi up' again"
  say "every Secret is encrypted with the key $first"
}

main "$@" </dev/null
