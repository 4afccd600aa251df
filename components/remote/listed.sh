#!/usr/bin/env bash
# Lets a delete command check whether its machines are still in the Pulumi program. It reads the temporary files that
# listed.ts writes. Sourced, never run.
# Input: listed (hashes that identify the machines, one per line) and owner (identifies the resource being deleted).

# listed_still: succeeds if a machine in $INPUT/listed is still in the running Pulumi program, and so must not be
# removed. In that case, Pulumi is only replacing the resource, or a different resource now manages the machine.
listed_still() {
  local folder key owner state
  for folder in /tmp/kubeadm-ha-listed.* "${TMPDIR:-/tmp}"/kubeadm-ha-listed.*; do
    [ -O "$folder" ] || continue
    while read -r key; do
      [ -f "$folder/$key" ] || continue
      read -r owner state <"$folder/$key" || continue
      # If the program registered this same resource and Pulumi still deletes it, the operation is
      # `pulumi destroy --run-program`. The machine must then be removed, so ignore this file.
      [ "$owner $state" != "$(cat "$INPUT/owner") registered" ] || continue
      ! listed_is_running "$folder" || return 0
    done <"$INPUT/listed"
  done
  return 1
}

# listed_is_running FOLDER: succeeds if the Pulumi operation that owns the folder is still running.
listed_is_running() {
  local port=${1##*/kubeadm-ha-listed.}
  (exec 3<>"/dev/tcp/127.0.0.1/${port%%.*}") 2>/dev/null
}
