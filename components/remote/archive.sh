#!/usr/bin/env bash
# Runs the remote step of a delete command, which needs the script archive of the version that stored the command (see
# archive.ts). Sourced, never run.
# lint: external XDG_CACHE_HOME
load remote/ssh

# The exit status of a step whose machine has no intact copy of its archive (EX_OSFILE).
ARCHIVE_MISSING=72

# archive_step NAME SECONDS FILE COMMAND: like ssh_step, but restores a missing archive from this computer's cache. The
# step verifies that copy too. Exits with ARCHIVE_MISSING if neither copy is intact.
archive_step() {
  local status=0 archive cached folder=/run/kubeadm-ha-scripts
  ssh_step "$2" "$3" "$4" || status=$?
  [ "$status" = "$ARCHIVE_MISSING" ] || return "$status"
  archive=$(sed -n 's/^archive=//p' "$3")
  cached=${XDG_CACHE_HOME:-${HOME:-}/.cache}/kubeadm-ha/scripts/$archive
  [ -f "$cached" ] || archive_refuse "$1"
  {
    echo "umask 077; mkdir -p $folder; echo '$(gzip <"$cached" | base64)' | base64 -d | gzip -dc >$folder/\$\$"
    echo "mv -f $folder/\$\$ $folder/$archive"
    cat "$3"
  } >restored.step
  status=0
  ssh_step "$2" restored.step "$4" || status=$?
  [ "$status" != "$ARCHIVE_MISSING" ] || archive_refuse "$1"
  return "$status"
}

# archive_refuse NAME
archive_refuse() {
  (fail "$1 has no script archive for this delete command; nothing was removed" "" \
    "run 'pulumi preview' with the kubeadm-ha version of the last update, then the same command again (docs/state.md)") ||
    exit "$ARCHIVE_MISSING"
}
