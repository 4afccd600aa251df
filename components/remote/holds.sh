#!/usr/bin/env bash
# Stops the removal of a VM whose replacement the Pulumi program has not allowed (see holds.ts). Sourced, never run.
# Input: hold, if the machine is a VM of VirtualMachines or AwsMachines.
load remote/listed

# holds_refuse NAME
holds_refuse() {
  local folder key
  key=$(cat "$INPUT/hold" 2>/dev/null) || return 0
  while read -r folder; do
    ! grep -qsxF "held $key" "$folder/index" || grep -qxF "released $key" "$folder/index" ||
      fail "Pulumi would delete $1 and all other VMs that use a resource which it deletes before replacing it" \
        "a replacement that keeps the VMs; no VM was deleted" \
        "revert the edit, or create that resource under a new name instead of replacing it"
  done < <(listed_own_folders)
}
