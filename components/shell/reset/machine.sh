#!/usr/bin/env bash
# Resets a machine that has left the cluster to its original state, so that it can be reused immediately. Its etcd
# member and its Node must already be removed, unless the entire cluster is being torn down. Sourced, never run.
# Input: pki/ca.crt, the CA of the cluster that the machine has left; etcd-data-dir, the etcd data directory of a
# control-plane node (used only if the etcd manifest is gone).
# Guarantees: only files from kubeadm-ha or Kubernetes are deleted, and the files that they replaced are restored
# (original-files.sh). reset_node and reset_etcd can be interrupted at any point and run again. They need neither
# kubeadm nor a working containerd, and every wait has a timeout. A machine of a different cluster is refused unchanged.
load shell/host/original-files shell/kube/node shell/etcd/member shell/kube/approver shell/backup/schedule
load shell/reset/pods shell/reset/network shell/reset/software shell/etcd/client shell/host/ca shell/reset/directories

# The files and directories in /etc/kubernetes that a reset deletes. The entries in RESET_SIGNS are deleted last,
# because a retry after an interrupted reset needs them to recognize the node and its cluster.
RESET_CONFIGURATION=(patches tmp admin.conf super-admin.conf controller-manager.conf scheduler.conf)
RESET_SIGNS=(discovery.conf manifests security bootstrap-kubelet.conf kubelet.conf pki)
RESET_HOME=${PKI%/*}
RESET_KUBELET=/var/lib/kubelet
RESET_SELINUX=/etc/selinux/config

# Resets a control-plane node or a worker, even if its join was incomplete.
reset_node() {
  [ ! -f "$MEMBER_OWNER" ] || fail "$(hostname) is an external etcd member" "a Kubernetes node"
  reset_refuse_foreign "$(cat "$NODE_MARKER" 2>/dev/null || true)" "$PKI/ca.crt"
  if reset_is_node; then
    begin "resetting $(hostname)"
    reset_own_units
    reset_software_stop kubelet
    [ ! -f "$APPROVER_UNIT" ] || reset_software_stop "$APPROVER"
    [ ! -f "$BACKUP_UNITS/$BACKUP_TIMER" ] || reset_software_stop "$BACKUP_TIMER"
    reset_pods
    reset_network
    reset_etcd_data
    reset_logs
    reset_kubelet
    reset_configuration
  fi
  [ ! -f "$BACKUP_UNITS/kubeadm-ha-api-proxy.service" ] || reset_software_stop kubeadm-ha-api-proxy
  reset_host
  reset_software
  reset_state
  say "$(hostname) was reset in $SECONDS s"
}

# Resets an external etcd machine.
reset_etcd() {
  local data
  [ ! -f "$NODE_MARKER" ] || fail "$(hostname) is a Kubernetes node" "a machine that runs only an external etcd member"
  reset_refuse_foreign "$(head -n 1 "$MEMBER_OWNER" 2>/dev/null | cut -d' ' -f1)" "$ETCD_PKI/ca.crt"
  if [ -f "$MEMBER_OWNER" ]; then
    begin "resetting $(hostname)"
    reset_own_units
    reset_software_stop etcd
    [ ! -f "$BACKUP_UNITS/$BACKUP_TIMER" ] || reset_software_stop "$BACKUP_TIMER"
    data=$(tail -n 1 "$MEMBER_OWNER")
    reset_data "$data"
    rm -rf "$ETCD_PKI"
    reset_remove_empty "$PKI" "$RESET_HOME"
  fi
  reset_software
  reset_state
  say "$(hostname) was reset in $SECONDS s"
}

reset_own_units() {
  local unit
  # Stopping the shutdown unit must not run its script, which would wait for an etcd that may have no quorum.
  rm -rf /usr/local/lib/kubeadm-ha/shutdown
  for unit in kubeadm-ha-{{fence,renew}.{timer,service},{drain,shutdown}.service}; do
    [ ! -f "$BACKUP_UNITS/$unit" ] || reset_software_stop "$unit"
  done
  [ ! -f "$BACKUP_UNITS/$BACKUP_TIMER" ] || backup_cancel_first
}

# Succeeds if the machine has any files from an init or a join.
reset_is_node() {
  local name
  [ ! -f "$NODE_MARKER" ] || return 0
  for name in "${RESET_SIGNS[@]}"; do
    # Ignore empty directories, which the packages create.
    [ -z "$(find "$RESET_HOME/$name" ! -type d -print -quit 2>/dev/null)" ] || return 0
  done
  return 1
}

# reset_refuse_foreign FINGERPRINT FILE: fails if the machine belongs to a different cluster. Compares the CA in the
# input with FINGERPRINT, the CA checksum stored on the machine, and with the CA certificate FILE. An empty FINGERPRINT
# or a missing FILE is skipped. If the input has no CA, a machine of any cluster is refused.
reset_refuse_foreign() {
  local found wanted=none
  [ ! -f "$INPUT/pki/ca.crt" ] || wanted=$(node_fingerprint "$INPUT/pki/ca.crt")
  for found in "$1" "$([ ! -f "$2" ] || node_fingerprint "$2")"; do
    if [ -z "$found" ] || { [ "$wanted" != none ] && ca_has_checksum "$INPUT/pki/ca.crt" "$found"; }; then continue; fi
    [ "$wanted" != none ] ||
      fail "$(hostname) belongs to a cluster (its CA has SHA-256 ${found:0:16}…), but the input has no CA to compare" \
        "that cluster's pki/ca.crt in the input" "run the reset again with that file; nothing was changed"
    fail "$(hostname) belongs to a different cluster: its CA has SHA-256 ${found:0:16}…" \
      "the CA of the cluster that the machine is leaving, with SHA-256 ${wanted:0:16}…" \
      "if the machine was moved to that cluster on purpose, no action is needed; nothing was changed"
  done
}

# Deletes the data of a stacked etcd member. Reads the data directory from the etcd manifest, or from the script's input
# if the manifest is gone.
reset_etcd_data() {
  local data
  data=$(sed -n 's/^ *- --data-dir=//p' "$MANIFESTS/etcd.yaml" 2>/dev/null || true)
  reset_data "${data:-$NODE_ETCD_DATA}"
}

# reset_data DIRECTORY: deletes only etcd's data, because the directory may be a volume that contains other files.
reset_data() {
  [ -n "$1" ] || return 0
  rm -rf "${1:?}/member"
  reset_remove_empty "$1"
}

# Deletes the pod logs and the audit log, because they contain user data. Users who need these logs must copy them
# before the machine is reset.
reset_logs() {
  local custom
  custom=$(sed -n 's/^podLogsDir: //p' "$RESET_KUBELET/config.yaml" 2>/dev/null || true)
  # A custom directory may contain other files. The name of a pod's directory ends in the pod's UID.
  [ ! -d "$custom" ] || find "$custom/" -mindepth 1 -maxdepth 1 -regextype posix-extended \
    -regex '.*/[^/_]+_[^/_]+_[0-9a-f-]{32,36}' -exec rm -rf {} +
  rm -rf /var/log/pods /var/log/containers /var/log/kubernetes/audit
  reset_remove_empty /var/log/kubernetes
}

reset_kubelet() {
  reset_pods_unmount "$RESET_KUBELET"
  [ ! -d "$RESET_KUBELET" ] || find "$RESET_KUBELET/" -xdev -mindepth 1 -delete
  reset_remove_empty "$RESET_KUBELET"
}

reset_configuration() {
  local name
  for name in "${RESET_CONFIGURATION[@]}" "${RESET_SIGNS[@]}"; do
    rm -rf "${RESET_HOME:?}/$name"
  done
  reset_remove_empty "$RESET_HOME"
}

# Reverts kubeadm-ha's edits to /etc/fstab and the SELinux configuration. Only those lines are reverted, because the
# user may have changed other lines. The change applies at the next boot, because running processes may depend on the
# current kernel settings.
reset_host() {
  reset_edit /etc/fstab 's/^# kubeadm-ha: //'
  if grep -qs '^SELINUX=enforcing' "$STATE/before$RESET_SELINUX"; then
    reset_edit "$RESET_SELINUX" 's/^SELINUX=permissive/SELINUX=enforcing/'
  fi
}

# reset_edit FILE EXPRESSION: edits FILE with sed, and discards its saved original so that it is not restored later.
reset_edit() {
  if [ -f "$1" ]; then
    sed "$2" "$1" >"$INPUT/edited"
    write_if_changed "$INPUT/edited" "$1" "$(stat -c %a "$1")" || true
  fi
  rm -f "$STATE/before$1" "$STATE/before$1.absent"
}

# Deletes kubeadm-ha's state on the machine, and the input files that failed scripts left behind, which include keys.
# The files that identify the machine's cluster are deleted last.
reset_state() {
  local entry
  for entry in /run/kubeadm-ha/*; do
    [[ $SCRIPT_ROOT == "$entry"* || $entry == *.lock ]] || rm -rf "$entry"
  done
  while IFS= read -r entry; do
    reset_is_volume "$entry" || rm -rf "$entry"
  done < <(find "$STATE" -mindepth 1 -maxdepth 1 ! -path "$NODE_MARKER" ! -path "$MEMBER_OWNER" 2>/dev/null)
  rm -f "$NODE_MARKER" "$MEMBER_OWNER"
  reset_remove_empty "$STATE"
}

# reset_is_volume PATH: succeeds if PATH is a mount point now, or is listed in /etc/fstab.
reset_is_volume() {
  [ -d "$1" ] && { mountpoint -q "$1" || grep -qsF " $1 " /etc/fstab; }
}
