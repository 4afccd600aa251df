#!/usr/bin/env bash
# Removes the services, units, binaries and package holds from a machine that has left the cluster. Sourced, never run.
load shell/host/original-files shell/software/containerd shell/software/packages shell/etcd/software
load shell/kube/approver shell/etcd/member shell/kube/node shell/reset/directories shell/reset/pods shell/software/apt
load shell/software/bundle shell/software/dnf

RESET_SOFTWARE_PROGRAMS=/usr/local/bin
RESET_SOFTWARE_UNITS=/etc/systemd/system
# This file records that a bundle was installed. For earlier versions of kubeadm-ha, the only other sign of a bundle is
# in containerd's data directory, which the reset deletes.
# shellcheck disable=SC2153  # load.sh sets STATE
RESET_SOFTWARE_BUNDLE=$STATE/had-bundle

# Removes the software, package holds and repositories that kubeadm-ha added, and disables the services that it enabled.
# Packages stay installed, because removing them runs third-party scripts and removes the packages that depend on them.
reset_software() {
  if reset_software_is_ours containerd; then
    reset_software_stop containerd
    reset_software_containerd_data
  fi
  ! reset_software_is_ours kubelet || reset_software_stop kubelet
  if reset_software_has_packages; then
    # shellcheck disable=SC2034  # used by packages.sh
    PACKAGES_PATIENCE=120
    software_packages_release
  fi
  original_restore
  original_is_known || reset_software_former
  reset_software_by_name
  timeout 60 systemctl daemon-reload || true
  # If containerd was installed before kubeadm-ha, restart it so that it loads its restored original configuration.
  if { [ -f "$CONTAINERD_STARTED" ] || [ -f "$NODE_MARKER" ]; } && systemctl cat containerd >/dev/null 2>&1; then
    timeout 100 systemctl try-restart containerd ||
      fail "containerd on $(hostname) does not start with its original configuration" "" \
        "see 'journalctl -u containerd' on that machine"
  fi
}

# reset_software_is_ours SERVICE: succeeds if kubeadm-ha enabled the service. Fails for a containerd that had data
# before kubeadm-ha used it, even if the service was disabled then. Another service, such as Docker, may start that
# containerd.
reset_software_is_ours() {
  [ "$1" != containerd ] || ! original_is_known || original_was_absent "$CONTAINERD_DATABASE" ||
    [ ! -x /usr/bin/containerd ] || return 1
  ! original_was_absent "$ORIGINAL_WANTED/$1.service" || return 0
  ! original_is_known || return 1
  case $1 in
    kubelet) reset_software_has_bundle || reset_software_has_packages ;;
    containerd) reset_software_has_bundle ;;
    etcd) [ -f "$MEMBER_OWNER" ] ;;
  esac
}

# Succeeds if the software was installed from a bundle. Detects this by the list of imported images, because earlier
# versions of kubeadm-ha left no other sign.
reset_software_has_bundle() {
  if [ -d "$BUNDLE_IMPORTED" ] && [ -d "$STATE" ]; then : >"$RESET_SOFTWARE_BUNDLE"; fi
  [ -f "$RESET_SOFTWARE_BUNDLE" ]
}

reset_software_has_packages() {
  [ -f "$SOFTWARE_PACKAGES_HELD" ] || compgen -G "$APT_SOURCES/kubeadm-ha-*" >/dev/null ||
    compgen -G "$DNF_REPOSITORIES/kubeadm-ha-*" >/dev/null
}

# reset_software_stop SERVICE: stops the service, and disables it if kubeadm-ha enabled it.
reset_software_stop() {
  local state
  timeout -k 5 100 systemctl stop "$1" 2>/dev/null || true
  state=$(timeout 10 systemctl show --property=ActiveState --value "$1" 2>/dev/null) || true
  case $state in
    "" | inactive | failed) ;;
    *) fail "cannot stop $1 on $(hostname): its state is $state" "" "see 'systemctl status $1' on that machine" ;;
  esac
  ! reset_software_is_ours "$1" || timeout 60 systemctl disable --quiet "$1" 2>/dev/null || true
}

# Deletes containerd's images and container data, but only if containerd had no data before kubeadm-ha used it.
reset_software_containerd_data() {
  original_was_absent "$CONTAINERD_DATABASE" || { ! original_is_known && reset_software_has_bundle; } || return 0
  reset_pods_unmount "$CONTAINERD_DATA" "$RESET_PODS_RUNTIME"
  [ ! -d "$CONTAINERD_DATA" ] || find "$CONTAINERD_DATA/" -xdev -mindepth 1 -delete
  rm -rf "$RESET_PODS_RUNTIME"
  reset_remove_empty "$CONTAINERD_DATA"
}

# Deletes the files with "kubeadm-ha" in their path, even if save_original did not record that kubeadm-ha created them.
reset_software_by_name() {
  rm -f /etc/sysctl.d/90-kubeadm-ha.conf /etc/modules-load.d/kubeadm-ha.conf "$CONTAINERD_DROP_IN" \
    $RESET_SOFTWARE_UNITS/kubelet.service.d/{05-kubeadm-ha,20-kubeadm-ha-etcd}.conf "$APPROVER_SCRIPT" \
    "$APPROVER_UNIT" "$ORIGINAL_WANTED/$APPROVER" \
    "$APT_SOURCES"/kubeadm-ha-* "$APT_KEYRINGS"/kubeadm-ha-* "$DNF_REPOSITORIES"/kubeadm-ha-* "$DNF_KEYS"/kubeadm-ha-*
  reset_remove_empty "${CONTAINERD_DROP_IN%/*}" $RESET_SOFTWARE_UNITS/kubelet.service.d "${APPROVER_SCRIPT%/*}"
}

# Deletes the files that an earlier version of kubeadm-ha installed. Such a version saved no copies of the files that it
# replaced, so the originals cannot be restored.
reset_software_former() {
  local name
  for name in $(containerd_hosts_stale); do
    rm -f "$CONTAINERD_CERTS/$name"
    reset_remove_empty "$CONTAINERD_CERTS/${name%/*}"
  done
  [ ! -f "$CONTAINERD_STARTED" ] || rm -f /etc/containerd/config.toml
  [ ! -f "$STATE/etcdctl" ] || rm -f $RESET_SOFTWARE_PROGRAMS/etcdctl
  ! grep -qs kubeadm-ha "$MEMBER_UNIT" || rm -f "$MEMBER_UNIT"
  if [ -f "$STATE/etcd-archive" ]; then
    for name in "${ETCD_PROGRAMS[@]}"; do rm -f "$RESET_SOFTWARE_PROGRAMS/$name"; done
  fi
  if reset_software_has_bundle; then
    for name in "${BUNDLE_PROGRAMS[@]}"; do rm -f "$RESET_SOFTWARE_PROGRAMS/$name"; done
    rm -f $RESET_SOFTWARE_UNITS/{containerd,kubelet}.service $RESET_SOFTWARE_UNITS/kubelet.service.d/10-kubeadm.conf
    for name in containerd kubelet; do rm -f "$ORIGINAL_WANTED/$name.service"; done
  fi
}
