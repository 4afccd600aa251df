#!/usr/bin/env bash
# Lets the delete command of a Pulumi resource check whether its machines are still in the Pulumi program. While the
# program runs, it writes temporary files for each of its machines (see listed.ts). Sourced, never run.
# Input files: `listed` has hashes that identify the machines, one per line. `owner` identifies the deleted resource.

# listed_still: succeeds if the running Pulumi program still contains a machine that this delete command would remove.
# The machine must then stay: Pulumi is only replacing the resource, or a different resource now manages the machine.
listed_still() {
  local folder key owner state
  for folder in /tmp/kubeadm-ha-listed.* "${TMPDIR:-/tmp}"/kubeadm-ha-listed.*; do
    [ -O "$folder" ] || continue
    while read -r key; do
      [ -f "$folder/$key" ] || continue
      read -r owner state <"$folder/$key" || continue
      # Ignore the file if the program registered the same resource that Pulumi is now deleting. That happens in
      # `pulumi destroy --run-program`, which must remove the machine although it is still in the program.
      [ "$owner $state" != "$(cat "$INPUT/owner") registered" ] || continue
      ! listed_is_running "$folder" || return 0
    done <"$INPUT/listed"
  done
  return 1
}

# listed_is_running FOLDER: succeeds if the Pulumi operation that created the temporary FOLDER is still running. The
# folder's name contains the TCP port on which that Pulumi process listens.
listed_is_running() {
  local port=${1##*/kubeadm-ha-listed.}
  (exec 3<>"/dev/tcp/127.0.0.1/${port%%.*}") 2>/dev/null
}
