#!/usr/bin/env bash
# Applies the current configuration to a running member of an external etcd.
#
#   etcd.sh NAME
#
# Input: see shell/etcd/member.sh. Here `members` contains only this machine, and the script gets the other members from
# etcd. Also etcd-software (the arguments of etcd_software_install, one per line), and proxy.env if there is a proxy.
# Guarantees:
# - New certificates need no restart, because etcd reads them at each TLS handshake.
# - etcd is restarted only if its unit, its binary or its trusted CAs have changed.
# - Only one member restarts at a time (under the etcd lock), and only if etcd keeps quorum without it.
# - If the member does not become healthy, it is rolled back and the script fails.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../shell/load.sh"
load shell/etcd/member shell/host/rollback shell/etcd/software shell/backup/schedule shell/etcd/quota
load shell/membership/teardown shell/etcd/lock shell/host/baseline shell/host/unit shell/etcd/client shell/host/ca
load shell/host/operation shell/progress shell/software/files

# The configured CAs. During a rotation, pki/ca.crt has the installed CAs instead (shell/host/ca.sh).
WANTED_CA=$CA_GIVEN/ca.crt
[ -f "$WANTED_CA" ] || WANTED_CA=$INPUT/pki/ca.crt

# fits_the_others: fails if the newly installed etcd version is incompatible with a running member.
fits_the_others() {
  local version
  version=$(etcd_software_check)
  ! software_is_replaced etcd || etcd_refuse_leap "$version"
}

# Installs the new binaries while etcd is still running. The old binaries are kept until etcd runs with the new ones.
install_binaries() {
  local mode
  mapfile -t mode <"$INPUT/etcd-software"
  software_begin_keeping
  attempt etcd_software_install "${mode[@]}"
  [ "$attempted" != 0 ] || attempt fits_the_others
  [ "$attempted" != 0 ] || ! software_is_replaced etcd || attempt mind_version "$1" "${mode[0]}"
  [ "$attempted" = 0 ] || give_back
}

# Restores the old etcd binaries and exits with an error. If the new binaries stayed, etcd would start with them after
# its next crash, without any checks.
give_back() {
  rollback_restore_all
  exit 1
}

# mind_version NAME INSTALL_MODE: backs up etcd before the first member is upgraded. If the new binaries have an older
# minor version than all members, restores the current binaries, because etcd cannot be downgraded.
mind_version() {
  local file version versions oldest former=(/usr/local/bin/etcd{,ctl,utl} "$STATE/etcd-archive")
  version=$(etcd_software_check)
  poll 60 "every etcd member to report its version" etcd_versions
  versions=$(etcd_versions)
  oldest=$(head -n 1 <<<"$versions")
  if is_older "${version%.*}" "${oldest%.*}"; then
    [ "$2" != preinstalled ] ||
      fail "/usr/local/bin/etcd on $1 is version $version, but the members run $oldest" \
        "the minor version of the members, because etcd cannot be downgraded" \
        "install etcd $oldest on $1; the member keeps running in the meantime"
    say "note: etcd stays at $oldest, because it cannot be downgraded to $version"
    rollback_restore "${former[@]}"
    for file in "${former[@]}"; do rollback_forget "$file"; done
  elif is_older "$(tail -n 1 <<<"$versions")" "$version"; then
    begin "backing up etcd before the upgrade to $version"
    backup_now "$1" "$2"
  fi
}

up_again() {
  member_runs_as_configured && member_is_voter "$1"
}

# has_settled NAME: succeeds when etcd is healthy or keeps crashing. A member with a large database takes minutes to
# start.
has_settled() {
  up_again "$1" || [ "$(systemctl show --property=NRestarts --value etcd)" -ge 3 ] || systemctl is-failed --quiet etcd
}

# Succeeds if etcd must restart to trust the configured CAs. Their order does not matter to etcd.
trust_differs() {
  [ "$(ca_blocks "$WANTED_CA" | sort)" != "$(ca_blocks "$ETCD_PKI/ca.crt" | sort)" ]
}

# Installs the certificates, which need no restart. The CAs are installed here only if just their order changes.
place_certificates() {
  if [ ! -f "$CA_GIVEN/ca.crt" ]; then
    member_place_files
    return
  fi
  ca_require_phase "$ETCD_PKI/ca.crt" "$WANTED_CA"
  ca_remember "$ETCD_PKI/ca.crt" "$WANTED_CA"
  member_place_files
  trust_differs || write_atomic "$WANTED_CA" "$ETCD_PKI/ca.crt" 0644
}

start() {
  ! trust_differs || rollback_replace "$WANTED_CA" "$ETCD_PKI/ca.crt" 0644
  rollback_replace "$INPUT/etcd.service" "$MEMBER_UNIT" 0644
  systemctl daemon-reload
  # Reset the restart counter, so that has_settled counts only crashes with the new settings.
  systemctl reset-failed etcd 2>/dev/null || true
  systemctl restart --no-block etcd
  CAUSE="cause_in etcd" PROGRESS="progress_loaded etcd" \
    poll 360 "$1 to be a healthy voting member again" has_settled "$1"
  up_again "$1"
}

# Prints the last error lines of the etcd log, without routine messages.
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
  CAUSE="cause_in etcd" poll 360 "$1 to be a healthy voting member with its previous settings" member_is_voter "$1"
  rollback_drop
  fail "etcd on $1 did not become healthy with the new settings: $log" "flags that etcd accepts" \
    "correct cluster.etcd; the member was rolled back and runs with its previous settings"
}

main() {
  local name=$1 id
  member_refuse_foreign
  operation_claim rollout
  unit_verify "$INPUT/etcd.service" "$MEMBER_UNIT"
  teardown_unmark
  place_certificates
  if [ -f "$STATE/adopted" ] && ! rollback_is_unverified; then
    backup_configure "$name"
    member_runs_as_configured ||
      say "note: etcd on $name differs from the configuration; the next change to etcd's settings applies it"
    rm "$STATE/adopted"
    return
  fi
  rm -f "$STATE/adopted"
  install_binaries "$name"
  backup_configure "$name"
  if member_runs_as_configured && ! trust_differs && ! rollback_is_unverified; then
    member_keep_data
    baseline_record etcd
    say "$name is up to date"
    return
  fi
  systemctl is-active --quiet etcd || systemctl start --no-block etcd
  # Skip the quota and quorum checks if an interrupted update left this etcd member down. The checks need a running
  # member, and restarting a member that is down cannot break quorum.
  if ! rollback_is_unverified || etcd_comes_up 60; then
    CAUSE="cause_in etcd" poll 180 "etcd on $name to list its members" etcd_members
    attempt quota_refuse_small "$MEMBER_UNIT" "$INPUT/etcd.service"
    [ "$attempted" = 0 ] || give_back
    id=$(etcd_member "$name" "$(member_peer_url "$name")" | cut -d'|' -f1)
    etcd_lock "$name" "$id"
  fi
  begin "restarting etcd on $name"
  attempt start "$name"
  [ "$attempted" = 0 ] || roll_back "$name"
  rollback_drop
  etcd_release
  member_keep_data
  baseline_record etcd
  say "$name is up to date; etcd was restarted"
}

main "$@" </dev/null
