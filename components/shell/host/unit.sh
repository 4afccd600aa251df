#!/usr/bin/env bash
# Validates a systemd unit or drop-in before it is installed. Sourced, never run.

# unit_verify SOURCE TARGET: fails if systemd would ignore or reject a setting of SOURCE. systemd itself only logs most
# such errors. Does nothing if TARGET is not a unit or a drop-in, or if it already has this content.
unit_verify() {
  local copy=$INPUT/verify/kubeadm-ha-verify.service errors
  [[ $2 == */systemd/system/*.@(service|timer|conf) ]] && ! cmp -s "$1" "$2" && command -v systemd-analyze >/dev/null ||
    return 0
  [[ $2 != *.timer ]] || copy=${copy%.*}.timer
  (umask 077 && mkdir -p "${copy%/*}")
  install -m 0644 "$1" "$copy"
  # Only errors in a line count, because the unit's binary may not be installed yet. An older systemd may not know a
  # setting. The rejected value is cut off, because it may be a secret.
  errors=$(SYSTEMD_UNIT_PATH=${copy%/*} systemd-analyze verify --man=no "$copy" 2>&1 | sed -n "s|^$copy:|line |p" |
    grep -E 'Failed to parse|Invalid|Unbalanced|Missing|Unknown escape' |
    cut -d: -f1,2 | head -n 3 | paste -sd';') || true
  [ -z "$errors" ] || fail "systemd on $(hostname) rejects the new ${2##*/}: $errors" "" \
    "correct the stack configuration, then run 'pulumi up'; $2 was not changed"
}

# unit_install SOURCE TARGET: like write_if_changed, for a unit or a drop-in.
unit_install() {
  unit_verify "$1" "$2"
  write_if_changed "$1" "$2"
}

# unit_refuse_idle TIMER KEY: fails if the file TIMER has a schedule that never elapses. KEY is its configuration key.
unit_refuse_idle() {
  local schedule result
  schedule=$(sed -n 's/^OnCalendar=//p' "$1")
  command -v systemd-analyze >/dev/null || return 0
  result=$(systemd-analyze calendar "$schedule" 2>&1) || result="elapse: never"
  [[ $result != *"elapse: never"* ]] ||
    fail "$2 is \"$schedule\", which has no next run on $(hostname)" \
      "a schedule for which 'systemd-analyze calendar' shows a next elapse" \
      "correct $2, then run 'pulumi up'; the backup timer was not changed"
}
