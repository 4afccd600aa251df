#!/usr/bin/env bash
# Encrypts files for the recipients of the backups, so that a machine can keep secrets that it may not read. Sourced,
# never run.
# Input: recipients; way (the install mode, as in backup/files.ts); optionally proxy.env.
load shell/backup/schedule shell/software/bundle

seal_install() {
  local mode source sha256
  read -r mode source sha256 <"$INPUT/way"
  [ "$mode" != bundle ] || bundle_name "$source" "$sha256"
  backup_install "$mode" age tar
  require_programs age tar
}

# seal_files DIRECTORY PATH…: prints an encrypted archive as text.
seal_files() {
  tar -C "$1" -cz "${@:2}" | age --armor --recipients-file "$INPUT/recipients"
}
