#!/usr/bin/env bash
# Finds out why Pulumi deletes a resource, from the files that listed.ts writes. Sourced, never run.
# Input: listed (the keys of the machines, one per line) and owner (identifies the resource that is being deleted).

# listed_still: succeeds if the running program still lists one of the machines. Pulumi is then only replacing this
# resource, or a different resource has taken over the machine.
listed_still() {
  local folder key owner state
  for folder in /tmp/kubeadm-ha-listed.* "${TMPDIR:-/tmp}"/kubeadm-ha-listed.*; do
    [ -O "$folder" ] || continue
    while read -r key; do
      [ -f "$folder/$key" ] || continue
      read -r owner state <"$folder/$key" || continue
      # Only `pulumi destroy --run-program` deletes a resource after the program has registered it.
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
