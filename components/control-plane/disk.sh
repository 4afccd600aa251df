#!/usr/bin/env bash
# Makes the kubelet wait for the disk that holds the data of a stacked etcd member. Sourced, never run.
load shell/kube/node shell/host/unit

# disk_require: adds a systemd drop-in, so that the kubelet starts only after the etcd data disk is mounted. Without the
# disk, etcd would find an empty directory, and would create a new cluster or start without its Raft log.
# RequiresMountsFor is not used, because systemd never retries a start that failed on a dependency.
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
  if unit_install "$INPUT/etcd-data.conf" "$drop_in"; then systemctl daemon-reload; fi
}

# disk_above DIRECTORY: prints the nearest mount point above DIRECTORY. Prints nothing if that mount point also contains
# /var/lib, because the node cannot start without that file system anyway.
disk_above() {
  local place=${1%/*}
  until [ -z "$place" ] || mountpoint -q "$place"; do place=${place%/*}; done
  [[ /var/lib/ == "$place"/* ]] || echo "$place"
}
