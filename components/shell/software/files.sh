#!/usr/bin/env bash
# How a file of the software comes to its place. Sourced, never run.
load shell/host/rollback

# Whether what is replaced is kept.
software_keeps=

# software_begin_keeping: from here on it is, for this machine lives.
software_begin_keeping() {
  software_keeps=yes
}

# software_is_replaced SERVICE: whether it runs a program that is another one by now.
software_is_replaced() {
  [[ $(readlink "/proc/$(systemctl show --property=MainPID --value "$1")/exe") == *" (deleted)" ]]
}

software_keep() {
  [ -z "$software_keeps" ] || rollback_keep "$1"
}

# software_put SOURCE TARGET MODE: places a file of the software, if it is another one.
software_put() {
  if is_in_place "$@"; then return; fi
  software_keep "$2"
  write_atomic "$@"
}
