#!/usr/bin/env bash
# Restores the original files that save_original (load.sh) saved, when a machine is reset. Sourced, never run.

# A symlink in this directory enables a service at boot.
ORIGINAL_WANTED=/etc/systemd/system/multi-user.target.wants

# original_save_enabled SERVICE: records whether the service is enabled, before kubeadm-ha or a package enables it.
original_save_enabled() {
  save_original "$ORIGINAL_WANTED/$1.service"
}

# original_was_absent PATH: succeeds if PATH is recorded as originally absent.
original_was_absent() {
  [ -e "$STATE/before$1.absent" ]
}

# Succeeds if the records cover every change that kubeadm-ha made. Earlier versions saved no originals.
original_is_known() {
  [ -d "$STATE/before" ] && [ ! -e "$STATE/before-unknown" ]
}

# original_restore [PATH…]: restores the originals at and under these paths, or all originals, with owner and mode.
# Paths that were originally absent are deleted, except directories that contain other files. Each record is deleted
# after use, so a second run does not undo later changes.
original_restore() {
  local path below
  [ -d "$STATE/before" ] || return 0
  # Reverse order, so that a directory is handled after its contents.
  while IFS= read -r -d '' path; do
    for below in "${@:-}"; do
      if [ -z "$below" ] || [[ ${path%.absent} == "$below" || $path == "$below"/* ]]; then
        original_restore_one "$path"
        break
      fi
    done
  done < <(find "$STATE/before" -mindepth 1 ! -type d ! -name '*.new' -printf '/%P\0' | LC_ALL=C sort -rz)
}

# original_restore_one NOTE: NOTE is the path of a record, relative to $STATE/before.
original_restore_one() {
  local note=$STATE/before$1 target=${1%.absent} new
  if [[ $1 != *.absent ]]; then
    new=${target%/*}/.${target##*/}.new
    { mkdir -p "${target%/*}" && cp -a "$note" "$new" && mv -fT "$new" "$target"; } ||
      fail "cannot restore $target on $(hostname)" "the original file, which is saved at $note" \
        "check with df and mount whether the file system is full or read-only"
  elif [ -d "$target" ] && [ ! -L "$target" ]; then
    rmdir "$target" 2>/dev/null || true
  else
    rm -f "$target"
  fi
  rm -f "$note"
}
