#!/usr/bin/env bash
# Finds the key that encrypts each Secret in etcd, in constant memory. Sourced, never run.
#
# A stored value starts with "k8s:enc:PROVIDER:VERSION:KEY:", or with "k8s\x00" if it is not encrypted. etcd cannot
# return a part of a value, but it can compare values. Values are therefore read only where that prefix changes.

# A transaction has at most 128 comparisons, and each Secret needs two.
SECRETS_BATCH=64
# "l" needs a quorum. With "s", the member answers from its own data.
SECRETS_CONSISTENCY=l

# secrets_list ETCDCTL: prints "KEY NAMESPACE/NAME" for each Secret. KEY is "identity" if it is not encrypted. ETCDCTL
# is a function that runs etcdctl. Fails if any read fails.
secrets_list() {
  local from=/registry/secrets/ page batch prefix="" count=0 tell=$((SECONDS + 10))
  while :; do
    page=$(secrets_get "$1" "$from" /registry/secrets0 --keys-only --limit=$((8 * SECRETS_BATCH))) || return 1
    [ -n "$page" ] || return 0
    while mapfile -t -n "$SECRETS_BATCH" batch && [ "${#batch[@]}" != 0 ]; do
      secrets_of_batch "$1" "${batch[@]}" </dev/null || return 1
      # A space sorts before every character of a name.
      from="${batch[-1]} " count=$((count + ${#batch[@]}))
    done < <(grep . <<<"$page")
    [ "$SECONDS" -lt "$tell" ] || { say "checked the encryption of $count Secrets" && tell=$((SECONDS + 10)); }
  done
}

# secrets_keys ETCDCTL: prints the names of the keys that are in use.
secrets_keys() {
  secrets_list "$1" | awk '!seen[$1]++ { print $1 }' | sort
}

secrets_get() {
  "$1" get --consistency="$SECRETS_CONSISTENCY" --command-timeout=60s "${@:2}"
}

# secrets_of_batch ETCDCTL PATH…: like secrets_list for consecutive paths. Updates `prefix`, the last prefix seen.
secrets_of_batch() {
  local found path
  if [ -n "$prefix" ] && secrets_have_prefix "$@"; then
    for path in "${@:2}"; do secrets_print "$path"; done
    return
  fi
  found=$(secrets_get "$1" "$2" "${*: -1} " --write-out=fields | cut -c1-400 |
    sed -nE -e '/^"Key"/{s/.* : "(.*)"/\1/;h;}' \
      -e '/^"Value"/{s/^"Value" : "(k8s:enc:[a-z]+:v[0-9]+:[^:\\]+:)?.*/\1/;H;x;s/\n/ /p;}') || return 1
  while read -r path found; do
    prefix=${found:-'k8s\x00'}
    [ -z "$path" ] || secrets_print "$path"
  done <<<"$found"
}

secrets_print() {
  local key=${prefix%:}
  [ "$key" != "$prefix" ] || key=identity
  echo "${key##*:} ${1#/registry/secrets/}"
}

# secrets_have_prefix ETCDCTL PATH…: succeeds if all values start with `prefix`.
secrets_have_prefix() {
  local path above=${prefix/%:/;} comparisons=""
  for path in "${@:2}"; do
    comparisons+="value(\"$path\") > \"$prefix\""$'\n'"value(\"$path\") < \"${above/%00/01}\""$'\n'
  done
  [ "$("$1" txn <<<"$comparisons"$'\n\n' 2>/dev/null)" = SUCCESS ]
}
