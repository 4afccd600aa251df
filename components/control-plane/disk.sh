#!/usr/bin/env bash
# The disk that a stacked member of etcd has its data on. Sourced, never run.
load shell/kube/node

# disk_require: has the kubelet start when that is mounted, and no sooner, at every boot. On the empty directory below
# it the first control plane would begin a cluster of its own, and another one's voter come back without its log. Not by
# RequiresMountsFor: a start that fails by a dependency is never tried again.
disk_require() {
  local drop_in=/etc/systemd/system/kubelet.service.d/20-kubeadm-ha-etcd.conf data=$NODE_ETCD_DATA above first=""
  [ -n "$data" ] || return 0
  above=$(disk_above "$data")
  [ -z "$above" ] || first="ExecStartPre=/bin/sh -c \"mountpoint -q $above || mount $above\""
  cat >"$INPUT/etcd-data.conf" <<UNIT
[Unit]
After=$(systemd-escape --path --suffix=mount ${above:+"$above"} "$data")

[Service]
$first
ExecStartPre=/bin/sh -c "! findmnt -snM $data >/dev/null || mountpoint -q $data || mount $data"
UNIT
  if write_if_changed "$INPUT/etcd-data.conf" "$drop_in"; then systemctl daemon-reload; fi
}

# disk_above DIRECTORY: the place further up at which its disk is mounted now; nothing where that has /var/lib as well,
# without which nothing of a node is there.
disk_above() {
  local place=${1%/*}
  until [ -z "$place" ] || mountpoint -q "$place"; do place=${place%/*}; done
  [[ /var/lib/ == "$place"/* ]] || echo "$place"
}
