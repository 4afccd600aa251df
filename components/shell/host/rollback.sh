#!/usr/bin/env bash
# Files of a living machine that a roll-out replaces: kept until what replaced them is verified, or put back. Sourced,
# never run. They are kept on disk, at their own paths below one directory, for a machine may crash in between.

ROLLBACK=$STATE/backup

# rollback_keep TARGET: keeps what is there, or notes that nothing is; what an interrupted roll-out has kept stays as it
# is.
rollback_keep() {
  local kept=$ROLLBACK$1
  ! rollback_has "$1" || return 0
  # An empty copy must never be taken for what was there: the content is on disk before the name is.
  { (umask 077 && mkdir -p "${kept%/*}") && if [ -e "$1" ]; then
    cp -p "$1" "$kept.new" && sync "$kept.new" && mv -f "$kept.new" "$kept"
  else
    : >"$kept.absent"
  fi && sync -f "$ROLLBACK"; } || fail "could not keep a copy of $1 on $(hostname)" "" \
    "df tells whether the file system of $ROLLBACK is full; $1 was not changed"
}

# rollback_has TARGET: whether it was replaced by a roll-out that is not verified.
rollback_has() {
  [ -e "$ROLLBACK$1" ] || [ -e "$ROLLBACK$1.absent" ]
}

# rollback_replace SOURCE TARGET [MODE]: puts a file in place, and keeps the one that was there.
rollback_replace() {
  rollback_keep "$2"
  write_atomic "$1" "$2" "${3:-0600}"
}

# rollback_forget TARGET: what is there now stays, whatever becomes of the rest.
rollback_forget() {
  rm -f "$ROLLBACK$1" "$ROLLBACK$1.absent"
}

# rollback_targets: all that a roll-out has replaced and not verified.
rollback_targets() {
  [ ! -d "$ROLLBACK" ] ||
    find "$ROLLBACK" -mindepth 2 -type f ! -name '*.new' -printf '/%P\n' | sed 's/\.absent$//' | sort
}

# Succeeds when a roll-out was not ended.
rollback_is_unverified() {
  [ -d "$ROLLBACK" ] && [ -n "$(find "$ROLLBACK" -type f -print -quit)" ]
}

# rollback_restore TARGET…: as they were before. What was replaced stays known until it is verified again.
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

# rollback_restore_all: everything that a roll-out has replaced, as it was before.
rollback_restore_all() {
  local targets
  mapfile -t targets < <(rollback_targets)
  [ "${#targets[@]}" = 0 ] || rollback_restore "${targets[@]}"
}

# What is there now has been verified.
rollback_drop() {
  rm -rf "$ROLLBACK"
}

# A roll-out that version 0.1 began and did not end: it kept files by their names alone.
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
