#!/usr/bin/env bash
# Checks that a machine has enough free disk space for a Kubernetes upgrade. Sourced, never run.
load shell/software/install shell/host/rollback shell/software/containerd

# The required free space in MiB, for the new images and for the new binaries.
SPACE_IMAGES=2048
SPACE_PROGRAMS=500

# space_refuse_full: fails if there is too little free space. The check is skipped when an interrupted update resumes,
# because that update needs no additional space.
space_refuse_full() {
  local data=$CONTAINERD_DATA
  ! rollback_is_unverified || return 0
  # A preinstalled containerd may keep its data on a different disk.
  [ "$INSTALL_MODE" != preinstalled ] ||
    data=$(containerd config dump 2>/dev/null | sed -nE "s/^root = ['\"](.*)['\"]$/\1/p") || true
  [ ! -d "$data" ] || space_need "$data" $SPACE_IMAGES
  space_need "$STATE" $SPACE_IMAGES
  [ "$INSTALL_MODE" != bundle ] || space_need /usr/local/bin $SPACE_PROGRAMS
}

space_need() {
  local free
  free=$(df --block-size=1M --output=avail "$1" | tail -n 1 | tr -d ' ')
  [ "$free" -ge "$2" ] || fail "$1 on $(hostname) has only $free MiB free" \
    "at least $2 MiB, to hold the images and binaries of both versions" "free up disk space on that file system"
}
