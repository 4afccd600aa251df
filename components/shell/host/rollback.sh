#!/usr/bin/env bash
# Saves the files that a rollout replaces on a running machine, until the change is verified or rolled back.
# Sourced, never run.
# The copies are on disk, at their original paths under $ROLLBACK, so that they survive a crash. The
# claimed operation is recorded as unfinished while they exist.
load shell/host/operation

ROLLBACK=$STATE/backup

# rollback_keep TARGET: saves a copy of TARGET for a rollback, or records that TARGET does not exist. If an interrupted
# update already saved a copy, that older copy is kept.
rollback_keep() {
  local kept=$ROLLBACK$1
  ! rollback_has "$1" || return 0
  # Sync before the rename, so that a crash cannot leave an empty file that looks like the saved copy.
  { (umask 077 && mkdir -p "${kept%/*}") && if [ -e "$1" ]; then
    cp -p "$1" "$kept.new" && sync "$kept.new" && mv -f "$kept.new" "$kept"
  else
    : >"$kept.absent"
  fi && sync -f "$ROLLBACK"; } || fail "cannot save a rollback copy of $1 on $(hostname)" "" \
    "check with df whether the file system of $ROLLBACK is full; $1 was not changed"
  operation_record
}

# rollback_has TARGET: succeeds if the previous state of TARGET is saved for a rollback.
rollback_has() {
  [ -e "$ROLLBACK$1" ] || [ -e "$ROLLBACK$1.absent" ]
}

# rollback_replace SOURCE TARGET [MODE]: saves a copy of TARGET, then replaces it.
rollback_replace() {
  rollback_keep "$2"
  write_atomic "$1" "$2" "${3:-0600}"
}

# rollback_amend TARGET [SOURCE]: replaces the saved copy of TARGET with SOURCE, by default with TARGET as it is now.
rollback_amend() {
  write_atomic "${2:-$1}" "$ROLLBACK$1" "$(stat -c %a "$1")"
}

# rollback_forget TARGET: excludes TARGET from any rollback by deleting its saved copy.
rollback_forget() {
  rm -f "$ROLLBACK$1" "$ROLLBACK$1.absent"
  rollback_is_unverified || operation_end
}

# rollback_targets: prints the paths of all files whose previous state is saved for a rollback.
rollback_targets() {
  [ ! -d "$ROLLBACK" ] ||
    find "$ROLLBACK" -mindepth 2 -type f ! -name '*.new' -printf '/%P\n' | sed 's/\.absent$//' | sort
}

# Succeeds if rollback copies exist. This means that an update changed this machine, but has not verified its health
# yet.
rollback_is_unverified() {
  [ -d "$ROLLBACK" ] && [ -n "$(find "$ROLLBACK" -type f -print -quit)" ]
}

# rollback_restore TARGET…: restores each file from its rollback copy. The copies are kept until the machine passes its
# health checks again.
rollback_restore() {
  local target
  for target; do
    if [ -e "$ROLLBACK$target.absent" ]; then
      rm -f "$target"
    elif [ -e "$ROLLBACK$target" ]; then
      write_atomic "$ROLLBACK$target" "$target" "$(stat -c %a "$ROLLBACK$target")"
    fi
  done
}

rollback_restore_all() {
  local targets
  mapfile -t targets < <(rollback_targets)
  [ "${#targets[@]}" = 0 ] || rollback_restore "${targets[@]}"
}

# Deletes all rollback copies. Call it after the machine has passed its health checks with the current files.
rollback_drop() {
  operation_end
  rm -rf "$ROLLBACK"
}

# Moves the rollback copies from an unfinished update by kubeadm-ha 0.1 to their current location. That version saved
# all files in one directory, without their paths.
rollback_adopt() {
  local former=$STATE/former name
  [ -d "$former" ] || return 0
  for name in $(cd "$former" && ls); do
    case $name in
      config.yaml | kubeadm-flags.env)
        write_if_changed "$former/$name" "$ROLLBACK/var/lib/kubelet/$name" 0600 || true
        ;;
      *) write_if_changed "$former/$name" "$ROLLBACK$MANIFESTS/$name" 0600 || true ;;
    esac
  done
  rm -rf "$former"
}
rollback_adopt
