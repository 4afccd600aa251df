#!/usr/bin/env bash
# Restores the original files that save_original (load.sh) saved, when a machine is reset. Sourced, never run.

# A symlink in this directory enables a service at boot.
ORIGINAL_WANTED=/etc/systemd/system/multi-user.target.wants

# original_save_enabled SERVICE: records whether the service is enabled, before kubeadm-ha or a package enables it.
original_save_enabled() {
  save_original "$ORIGINAL_WANTED/$1.service"
}

# original_was_absent PATH: succeeds if PATH did not exist before kubeadm-ha changed the machine.
original_was_absent() {
  [ -e "$STATE/before$1.absent" ]
}

# Succeeds if kubeadm-ha has saved the original of every file that it changed. Earlier versions saved no originals.
original_is_known() {
  [ -d "$STATE/before" ] && [ ! -e "$STATE/before-unknown" ]
}

# original_restore [PATH…]: restores the original files at and under these paths, with owner and mode. Without
# arguments, restores all files. Deletes paths that did not exist originally, except directories that contain other
# files. Each saved copy is deleted after use, so a second run does not undo later changes.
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

# original_restore_one NOTE: restores one file. NOTE is the path of its saved copy, relative to $STATE/before. If NOTE
# ends in `.absent`, the file did not exist originally, and is deleted.
original_restore_one() {
  local note=$STATE/before$1 target=${1%.absent} new
  if [[ $1 != *.absent ]]; then
    new=${target%/*}/.${target##*/}.new
    { mkdir -p "${target%/*}" && copy_file "$note" "$new" && mv -fT "$new" "$target"; } ||
      fail "cannot restore $target on $(hostname)" "the original file, which is saved at $note" \
        "check with df and mount whether the file system is full or read-only"
  elif [ -d "$target" ] && [ ! -L "$target" ]; then
    rmdir "$target" 2>/dev/null || true
  else
    rm -f "$target"
  fi
  rm -f "$note"
}
