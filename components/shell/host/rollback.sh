#!/usr/bin/env bash
# Saves the files that a rollout replaces on a running machine, until the change is verified or rolled back.
# Sourced, never run.
# The copies are on disk, at their original paths under $ROLLBACK, so that they survive a crash.

ROLLBACK=$STATE/backup

# rollback_keep TARGET: saves a copy of TARGET, or records that it is absent. Never overwrites the copy from an
# interrupted rollout.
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
}

# rollback_has TARGET: succeeds if an unverified rollout replaced TARGET.
rollback_has() {
  [ -e "$ROLLBACK$1" ] || [ -e "$ROLLBACK$1.absent" ]
}

# rollback_replace SOURCE TARGET [MODE]: saves a copy of TARGET, then replaces it.
rollback_replace() {
  rollback_keep "$2"
  write_atomic "$1" "$2" "${3:-0600}"
}

# rollback_forget TARGET: excludes TARGET from any rollback by deleting its saved copy.
rollback_forget() {
  rm -f "$ROLLBACK$1" "$ROLLBACK$1.absent"
}

# rollback_targets: prints the paths that an unverified rollout replaced.
rollback_targets() {
  [ ! -d "$ROLLBACK" ] ||
    find "$ROLLBACK" -mindepth 2 -type f ! -name '*.new' -printf '/%P\n' | sed 's/\.absent$//' | sort
}

# Succeeds if a rollout started but was not verified.
rollback_is_unverified() {
  [ -d "$ROLLBACK" ] && [ -n "$(find "$ROLLBACK" -type f -print -quit)" ]
}

# rollback_restore TARGET…: restores the saved copies. The copies are kept until the machine is verified again.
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

# Deletes all saved copies. Call it after the current files are verified.
rollback_drop() {
  rm -rf "$ROLLBACK"
}

# Migrates the copies of an unfinished version 0.1 rollout, which saved files by name without their directory.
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
