#!/usr/bin/env bash
# Lets one operation at a time change this machine: rollout, renewal, repair, reboot or restore. Sourced, never run.
# It loads no other library, because `kubeadm-ha status` includes its text.
#
# A script calls operation_claim first, operation_record before its first change, and operation_end when the machine is
# consistent again. A script that fails before it changes anything therefore blocks nothing.

# The names of the unfinished operations, one per line. There are two if an emergency has overtaken an operation.
OPERATION_RECORD=$STATE/operation
# The operation that this script has claimed.
OPERATION=

# Prints the unfinished operations, in the order in which they must be resumed.
operation_unfinished() {
  local name all
  all=$(operation_recorded) || return 1
  all+=$'\n'$(operation_unrecorded)
  for name in restore renewal; do [[ $all != *$name* ]] || echo "$name"; done
  awk 'NF && $1 != "restore" && $1 != "renewal" && !seen[$1]++' <<<"$all"
}

operation_recorded() {
  [ ! -e "$OPERATION_RECORD" ] || cat "$OPERATION_RECORD"
}

# Releases up to 0.3 wrote no record. The working files of their operations identify them.
operation_unrecorded() {
  local entry
  for entry in restore:stopped renewal:renewing rollout:backup rollout:former repair:repairing; do
    [ ! -e "$STATE/${entry#*:}" ] || [ -z "$(find "$STATE/${entry#*:}" -type f -print -quit)" ] || echo "${entry%:*}"
  done
  [ ! -e "$STATE/reboot/started" ] || echo reboot
  # An external etcd member has no stopped manifests.
  [ ! -f "$STATE/etcd" ] || [ ! -d "$STATE/restore/backup" ] || systemctl is-active --quiet etcd || echo restore
}

# operation_advice NAME: prints how to finish an operation.
operation_advice() {
  case $1 in
    rollout) echo "run 'pulumi up' to resume it" ;;
    renewal) echo "run 'kubeadm-ha certs renew' to resume it" ;;
    repair) echo "run 'kubeadm-ha repair --yes' to resume it" ;;
    reboot)
      local command="the same 'kubeadm-ha reboot' command"
      [ ! -e "$STATE/reboot/resize" ] || command="'pulumi up'"
      echo "run $command to resume it, or 'kubeadm-ha reboot MACHINE --cancel'"
      ;;
    restore) echo "run the same 'kubeadm-ha restore' command to resume it, or 'kubeadm-ha restore --undo'" ;;
    *) echo "resume it with the version of kubeadm-ha that started it" ;;
  esac
}

# operation_blocker NEW: prints the unfinished operation that prevents NEW, if there is one.
operation_blocker() {
  local unfinished
  unfinished=$(operation_unfinished) ||
    fail "cannot read $OPERATION_RECORD on $(hostname)" "" "check the machine's disk"
  unfinished=${unfinished%%$'\n'*}
  case $unfinished:$1 in
    # No operation can finish without etcd, so a restore is always allowed.
    "$1:$1" | *:restore) ;;
    restore:*) echo restore ;;
    # These change no file that the other operations use, and may be needed to finish them.
    *:backup | *:defrag) ;;
    *) echo "$unfinished" ;;
  esac
}

# operation_require NEW: fails if an unfinished operation prevents NEW.
operation_require() {
  local blocker
  blocker=$(operation_blocker "$1") || exit 1
  [ -z "$blocker" ] ||
    fail "a $blocker is running or unfinished on $(hostname)" "one operation at a time" "$(operation_advice "$blocker")"
}

# operation_lock NAME: waits until no other script works on an operation. The lock is held until this shell exits.
operation_lock() {
  local former
  # A script of release 0.3 that still runs holds one of these locks instead. A rollout's own step already has its lock.
  for former in /run/kubeadm-ha/rollout-control-plane.lock /run/kubeadm-ha/rollout-{etcd,worker,load-balancer}.lock; do
    [ "$1" = rollout ] || [ ! -e "$former" ] || operation_await "$former" true
  done
  [ -d "$STATE" ] || mkdir -p "$STATE"
  # Locking the directory needs no free disk space.
  exec 8<"$STATE"
  operation_await 8
  OPERATION=$1
}

# operation_await ARGUMENT…: waits until flock succeeds with these arguments.
operation_await() {
  CAUSE=operation_unfinished poll 900 "another operation on $(hostname) to finish" flock -n "$@"
}

# operation_claim NAME
operation_claim() {
  operation_lock "$1"
  operation_require "$1"
}

operation_record() {
  [ -z "$OPERATION" ] || grep -qsx "$OPERATION" "$OPERATION_RECORD" ||
    { echo "$OPERATION" >>"$OPERATION_RECORD" && sync "$OPERATION_RECORD" "$STATE"; } ||
    fail "cannot write $OPERATION_RECORD on $(hostname)" "" "check with df whether the file system is full"
}

# operation_end [NAME]
# shellcheck disable=SC2120  # the name is optional
operation_end() {
  local name=${1:-$OPERATION}
  grep -qsx "$name" "$OPERATION_RECORD" || return 0
  if grep -qvx "$name" "$OPERATION_RECORD"; then
    sed -i "/^$name$/d" "$OPERATION_RECORD"
  else
    # Unlike an edit, this works on a full disk.
    rm "$OPERATION_RECORD"
  fi
}
