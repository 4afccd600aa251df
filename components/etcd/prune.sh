#!/usr/bin/env bash
# Removes the members of an external etcd that are no longer configured. Runs on any healthy member.
#
#   prune.sh NAMES
#
# NAMES: all listed members, comma-separated.
# Input: see shell/etcd/member.sh.
# Guarantees:
# - Members are removed one at a time, under the etcd lock, and only if quorum holds.
# - If a listed machine is not a member, the script fails after it has done the removals.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/kube/node shell/etcd/lock shell/etcd/client

# Fails if a configured machine is not an etcd member, although the Pulumi state says that it has joined. This happens
# after a manual removal, or if a failed update removed the member and the configuration was then reverted.
refuse_missing() {
  local there name missing=()
  there=$(etcd_members) || fail "cannot list etcd members" "a healthy majority of the members"
  while read -r name _; do
    grep -qF "|$(member_peer_url "$name")|" <<<"$there" || missing+=("$name")
  done <"$INPUT/members"
  [ "${#missing[@]}" = 0 ] ||
    fail "these machines are listed but are not etcd members: ${missing[*]}" "every listed machine has joined etcd" \
      "$(node_again "${missing[0]}")"
}

# refuse_moved ID: fails if the etcd member ID is healthy, but its name is now configured with a different address at
# which no member has joined. The user has then only edited the address, and the member must not be removed.
refuse_moved() {
  local there name url client
  there=$(etcd_members) || fail "cannot list etcd members" "a healthy majority of the members"
  IFS='|' read -r _ _ name url client _ < <(grep "^$1|" <<<"$there") || return 0
  if [ -z "$name" ] || ! grep -q "^$name " "$INPUT/members" || ! etcd_is_healthy "$client" >/dev/null; then return 0; fi
  [[ $there == *"|$(member_peer_url "$name")|"* ]] ||
    fail "the etcd member $name is at $url, but a different address is configured for it" \
      "the address that the member joined with" \
      "restore its privateAddress; or $(node_again "$name")"
}

remove_unwanted() {
  local gone id
  gone=$(member_unwanted)
  [ -n "$gone" ] || return 0
  for id in $gone; do refuse_moved "$id"; done
  etcd_hold 300
  # Read the list again, because the previous holder of the lock may have removed some of these members.
  gone=$(member_unwanted) || fail "cannot list etcd members" "a healthy majority of the members"
  for id in $gone; do etcd_remove "$id" "a member that is no longer listed"; done
  etcd_release
}

main() {
  # If the local etcd member is removed or unhealthy, exit so that the script is retried on the next machine.
  etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
  # shellcheck disable=SC2046  # names contain no spaces
  etcd_use "$(member_client_urls $(awk '{ print $1 }' "$INPUT/members"))"
  poll 60 "the etcd member list" member_unwanted
  remove_unwanted
  refuse_missing
}

main "$@" </dev/null
