#!/usr/bin/env bash
# Removes the members of an external etcd that are not in the list any more, from a member that is alive. One that is in
# the list alone makes it fail at its end.
#
#   prune.sh NAMES     all that are to be, comma-separated
#
# Input: see shell/etcd/member.sh. Guarantees: one at a time, under the cluster's lock, and none that the quorum needs.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/kube/node shell/etcd/lock

# Machines of the list that have left: by a run that failed, after which the list was set back, or by hand. To the stack
# they have joined.
refuse_missing() {
  local there name missing=()
  there=$(etcd_members) || fail "etcd does not tell its members" "a majority of them up"
  while read -r name _; do
    grep -qF "|$(member_peer_url "$name")|" <<<"$there" || missing+=("$name")
  done <"$INPUT/members"
  [ "${#missing[@]}" = 0 ] ||
    fail "no members of etcd, though in its list: ${missing[*]}" "machines that have joined" \
      "$(node_again "${missing[0]}")"
}

# refuse_moved ID: a member that lives, of a machine that is in the list at another address and has not joined there.
# Then only the list has changed.
refuse_moved() {
  local there name url client
  there=$(etcd_members) || fail "etcd does not tell its members" "a majority of them up"
  IFS='|' read -r _ _ name url client _ < <(grep "^$1|" <<<"$there") || return 0
  if [ -z "$name" ] || ! grep -q "^$name " "$INPUT/members" || ! etcd_is_healthy "$client" >/dev/null; then return 0; fi
  [[ $there == *"|$(member_peer_url "$name")|"* ]] ||
    fail "the member $name of etcd is at $url; in the list it has another address" "that by which it joined" \
      "put its privateAddress back; or have it join anew: pulumi up --replace '**-$name-join'"
}

remove_unwanted() {
  local gone id
  gone=$(member_unwanted)
  [ -n "$gone" ] || return 0
  for id in $gone; do refuse_moved "$id"; done
  etcd_hold 300
  # Another machine's turn may have been over one of them.
  gone=$(member_unwanted) || fail "etcd does not tell its members" "a majority of them up"
  for id in $gone; do etcd_remove "$id" "a member that is not to be any more"; done
  etcd_release
}

main() {
  # Another machine of the list can tell where this one is not a member, or not up.
  etcd_ctl endpoint health >/dev/null 2>&1 || exit "$TRY_NEXT_MACHINE"
  # shellcheck disable=SC2046  # a word is a name
  etcd_use "$(member_client_urls $(awk '{ print $1 }' "$INPUT/members"))"
  poll 60 "the member list of etcd" member_unwanted
  remove_unwanted
  refuse_missing
}

main "$@" </dev/null
