#!/usr/bin/env bash
# Room on a machine's disks for another version of Kubernetes. Sourced, never run.
load shell/software/install shell/host/rollback

# MiB that are to be free: for images beside those that are there, and for programs.
SPACE_IMAGES=2048
SPACE_PROGRAMS=500

# space_refuse_full: fails where there is none for what the machine is to get; what was begun there needs no more.
space_refuse_full() {
  local data=$CONTAINERD_DATA
  ! rollback_is_unverified || return 0
  # Whoever installs containerd himself may have given it another disk.
  [ "$INSTALL_MODE" != preinstalled ] ||
    data=$(containerd config dump 2>/dev/null | sed -nE "s/^root = ['\"](.*)['\"]$/\1/p") || true
  [ ! -d "$data" ] || space_need "$data" $SPACE_IMAGES
  space_need "$STATE" $SPACE_IMAGES
  [ "$INSTALL_MODE" != bundle ] || space_need /usr/local/bin $SPACE_PROGRAMS
}

# space_need DIRECTORY MIB
space_need() {
  local free
  free=$(df --block-size=1M --output=avail "$1" | tail -n 1 | tr -d ' ')
  [ "$free" -ge "$2" ] || fail "$1 on $(hostname) has $free MiB free" \
    "$2 MiB, for images and programs of both versions" "make room there"
}
