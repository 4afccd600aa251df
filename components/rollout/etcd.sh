#!/usr/bin/env bash
# Brings a living member of an external etcd to what is configured by now.
#
#   etcd.sh NAME
#
# Input: see shell/etcd/member.sh, where members is this machine's line alone: the others etcd names itself;
# etcd-software, how its programs come to the machine, a word a line, and proxy.env where there is a proxy. Guarantees:
# certificates are placed, which etcd reads at each handshake; it is started again only when what it is started with has
# changed, one member at a time in the whole cluster (a lock in etcd) and when the others are a quorum; one that does
# not come up gets back what it had, and the step fails.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/host/rollback shell/etcd/software shell/backup/schedule shell/etcd/quota
load shell/membership/teardown shell/etcd/lock

# fits_the_others: whether the programs that are there go together with every member.
fits_the_others() {
  local version
  version=$(etcd_software_check)
  ! software_is_replaced etcd || etcd_refuse_leap "$version"
}

# Programs are in place before etcd is stopped; what they replace is kept until it runs with them.
install_binaries() {
  local way
  mapfile -t way <"$INPUT/etcd-software"
  software_begin_keeping
  attempt etcd_software_install "${way[@]}"
  [ "$attempted" != 0 ] || attempt fits_the_others
  [ "$attempted" != 0 ] || ! software_is_replaced etcd || attempt mind_version "$1" "${way[0]}"
  [ "$attempted" = 0 ] || give_back
}

# Programs that etcd does not run with yet go again: it would start with them after a crash, unguarded.
give_back() {
  rollback_restore_all
  exit 1
}

# mind_version NAME WAY: etcd is saved before the first member gets a later version. Once all are of a newer minor
# version, none starts as an older one again, so it keeps what it has.
mind_version() {
  local file version versions oldest former=(/usr/local/bin/etcd{,ctl,utl} "$STATE/etcd-archive")
  version=$(etcd_software_check)
  poll 60 "every member of etcd to tell its version" etcd_versions
  versions=$(etcd_versions)
  oldest=$(head -n 1 <<<"$versions")
  if is_older "${version%.*}" "${oldest%.*}"; then
    [ "$2" != preinstalled ] ||
      fail "etcd in /usr/local/bin of $1 is $version, and the members are $oldest" \
        "their minor version: none goes back to an older one" "install that; the member runs on meanwhile"
    say "note: etcd stays at $oldest, which does not go back to $version"
    rollback_restore "${former[@]}"
    for file in "${former[@]}"; do rollback_forget "$file"; done
  elif is_older "$(tail -n 1 <<<"$versions")" "$version"; then
    begin "saving etcd before it becomes $version"
    backup_now "$1" "$2"
  fi
}

up_again() {
  member_runs_as_configured && member_is_voter "$1"
}

# has_settled NAME: whether it is up, or ends again and again. One with much data reads for minutes.
has_settled() {
  up_again "$1" || [ "$(systemctl show --property=NRestarts --value etcd)" -ge 3 ] || systemctl is-failed --quiet etcd
}

start() {
  rollback_replace "$INPUT/etcd.service" "$MEMBER_UNIT" 0644
  systemctl daemon-reload
  # How often it ended before says nothing of these settings.
  systemctl reset-failed etcd 2>/dev/null || true
  systemctl restart --no-block etcd
  poll 360 "$1 to be a healthy voter again" has_settled "$1"
  up_again "$1"
}

# What the running etcd wrote last, without what it writes when all is well.
last_log_lines() {
  journalctl --unit=etcd --output=cat --lines=100 |
    grep -vE '"level":"(info|debug|warn)"|^[A-Z][a-z]+ing |^(Started|Stopped)|^ |systemd|etcd.service' |
    tail -n 3 | cut -c1-300 | xargs -d '\n'
}

roll_back() {
  local log
  log=$(last_log_lines) || true
  rollback_restore_all
  systemctl daemon-reload
  systemctl restart --no-block etcd
  poll 360 "$1 to be a healthy voter with the settings that it had" member_is_voter "$1"
  rollback_drop
  fail "etcd on $1 does not come up with the changed settings: $log" "flags that etcd accepts" \
    "put cluster.etcd right; etcd runs with the settings that it had"
}

main() {
  local name=$1 id
  member_refuse_foreign
  teardown_unmark
  member_place_files
  install_binaries "$name"
  backup_configure "$name"
  if member_runs_as_configured && ! rollback_is_unverified; then
    member_keep_data
    say "$name is as configured"
    return
  fi
  systemctl is-active --quiet etcd || systemctl start --no-block etcd
  # What an interrupted run left down has no vote to spare, and could not name its members either.
  if ! rollback_is_unverified || etcd_comes_up 60; then
    poll 180 "etcd on $name to name its members" etcd_members
    attempt quota_refuse_small "$MEMBER_UNIT" "$INPUT/etcd.service"
    [ "$attempted" = 0 ] || give_back
    id=$(etcd_member "$name" "$(member_peer_url "$name")" | cut -d'|' -f1)
    etcd_lock "$name" "$id"
  fi
  begin "starting etcd on $name again"
  attempt start "$name"
  [ "$attempted" = 0 ] || roll_back "$name"
  rollback_drop
  etcd_release
  member_keep_data
  say "$name is as configured; etcd was started again"
}

main "$@" </dev/null
