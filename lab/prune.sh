# shellcheck shell=bash
# Removes unused offline installation bundles from the lab's cache. Sourced.

# bundles_prune: removes each installation bundle that lab/setup has not used for a week, in any clone of this
# repository. Always keeps the two newest bundles, and bundles that are less than a day old.
bundles_prune() {
  local bundle old used
  find "$CACHE" -maxdepth 1 -name 'lab-*.json' -mtime +6 -delete
  old=$(find "$CACHE/bundle" -mindepth 1 -maxdepth 1 -type d -printf '%T@ %p\n' | sort -rn |
    awk -v yesterday=$((EPOCHSECONDS - 86400)) 'NR > 2 && $1 < yesterday { sub(/^[^ ]+ /, ""); print }')
  [[ -n $old ]] || return 0
  used=$(cat "$CACHE"/lab-*.json)
  while read -r bundle; do
    [[ $used == *"$bundle"* ]] || rm -rf "$bundle"
  done <<<"$old"
  find "$CACHE/bundle" -maxdepth 1 -xtype l -delete
}
