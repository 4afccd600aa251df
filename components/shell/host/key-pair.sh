#!/usr/bin/env bash
# Replaces a certificate and its private key in one atomic operation. Sourced, never run.
# etcd and the API server read both files at each TLS handshake, so the files must match even after a crash. During the
# replacement, both files are symbolic links through one shared link, and a single rename of that link switches them.

# key_pair_place SOURCE DIRECTORY: installs SOURCE.crt and SOURCE.key in DIRECTORY.
key_pair_place() {
  local name=${1##*/} part
  local target=$2/$name stage=$2/.$name.pair
  [ ! -d "$stage" ] || key_pair_copy "$target" "$target"
  rm -rf "$stage"
  if [ -f "$target.crt" ] && [ -f "$target.key" ] && ! cmp -s "$1.key" "$target.key"; then
    key_pair_copy "$target" "$stage/old/$name"
    key_pair_copy "$1" "$stage/new/$name"
    key_pair_link old "$stage/current" "$stage"
    for part in key crt; do key_pair_link "${stage##*/}/current/$name.$part" "$target.$part" "$stage"; done
    key_pair_link new "$stage/current" "$stage"
  fi
  key_pair_copy "$1" "$target"
  rm -rf "$stage"
}

# key_pair_copy SOURCE TARGET: also replaces a symbolic link with a regular file, because a link's mode differs.
key_pair_copy() {
  ! write_if_changed "$1.key" "$2.key" 0600 || sync "$2.key" "${2%/*}"
  ! write_if_changed "$1.crt" "$2.crt" 0644 || sync "$2.crt" "${2%/*}"
}

# key_pair_link DESTINATION LINK STAGE: atomically replaces LINK.
key_pair_link() {
  ln -s "$1" "$3/link"
  sync "$3"
  mv -fT "$3/link" "$2"
  sync "${2%/*}"
}
