#!/usr/bin/env bash
# Keeps a bundle's images from the kubelet's garbage collection, because an air-gapped node cannot pull them again.
# Sourced, never run.
load shell/software/bundle

# pinned_images_update [bundle]: pins the images of the installed bundle, and releases those of all other bundles.
pinned_images_update() {
  local file current=() former=()
  for file in "$BUNDLE_IMPORTED"/*; do
    [ -f "$file" ] || return 0
    if [ -n "$1" ] && grep -qs "^${file##*/} " "$BUNDLE_INSTALLED"; then current+=("$file"); else former+=("$file"); fi
  done
  # An adopted node has no installed bundle until its first rollout.
  [ -z "$1" ] || [ "${#current[@]}" != 0 ] || return 0
  sort -u /dev/null "${current[@]}" >"$INPUT/current"
  sort -u /dev/null "${former[@]}" | comm -23 - "$INPUT/current" >"$INPUT/former"
  bundle_label_images pinned "$INPUT/current"
  bundle_label_images "" "$INPUT/former"
  rm -f "${former[@]}"
}
