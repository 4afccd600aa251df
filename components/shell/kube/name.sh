#!/usr/bin/env bash
# Makes a node's name independent of its hostname, which cloud-init or DHCP may change. kubeadm sets the kubelet's flag
# only if the two names differ. Sourced, never run.
load shell/host/baseline

NAME_FLAGS=/var/lib/kubelet/kubeadm-flags.env

# name_pin NODE [FILE…]: adds --hostname-override to files of kubelet flags that lack it. By default, these are the
# kubelet's own file and its baseline. The kubelet reads the flag at its next start.
name_pin() {
  local file files=("${@:2}")
  [ $# -gt 1 ] || files=("$NAME_FLAGS" "$BASELINE/kubelet$NAME_FLAGS")
  for file in "${files[@]}"; do
    [ ! -f "$file" ] || grep -q -- --hostname-override "$file" ||
      sed -i "s/^KUBELET_KUBEADM_ARGS=\"/&--hostname-override=$1 /" "$file"
  done
}
