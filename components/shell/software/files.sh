#!/usr/bin/env bash
# Installs software files, and optionally saves the replaced files for a rollback. Sourced, never run.
load shell/host/rollback shell/host/unit

# Non-empty if replaced files are saved for a rollback.
software_keeps=

# software_begin_keeping: from now on, saves a rollback copy of each file that software_put replaces. Call it before
# changing a running node.
software_begin_keeping() {
  software_keeps=yes
}

# software_is_replaced SERVICE: succeeds if the service's binary was replaced after the service started.
software_is_replaced() {
  [[ $(readlink "/proc/$(systemctl show --property=MainPID --value "$1")/exe") == *" (deleted)" ]]
}

software_keep() {
  [ -z "$software_keeps" ] || rollback_keep "$1"
}

# software_put SOURCE TARGET MODE: installs the file if its content or mode differs.
software_put() {
  if is_in_place "$@"; then return; fi
  unit_verify "$1" "$2"
  software_keep "$2"
  write_atomic "$@"
}
