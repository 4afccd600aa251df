#!/usr/bin/env bash
# Installs a node's container runtime, binaries and images in the configured install mode. Sourced, never run. Only the
# scripts that install, join or update a node use it.
# Input: software/way (the install mode: bundle, packages or preinstalled), and the files listed in the header of
# bundle.sh or packages.sh.
load shell/software/bundle shell/software/packages shell/software/images shell/host/rollback shell/software/containerd
load shell/software/containerd-config shell/software/files

INSTALL_MODE=$(cat "$INPUT/software/way")
# A file with the package versions from before the current update, for a rollback.
SOFTWARE_VERSIONS=$ROLLBACK/packages
# Holds the kubeadm binary of the target version during an upgrade, separate from the installed kubeadm.
SOFTWARE_NEXT=$STATE/next
# This file exists if kubeadm-ha installed the software, but a different tool joins the machine to a cluster.
SOFTWARE_FOR_OTHERS=$STATE/for-others

# Fails if the machine is a node of a cluster that kubeadm-ha did not create. A machine whose join by kubeadm-ha was
# interrupted is accepted. It is recognized by the file $CONTAINERD_STARTED, which an earlier installation wrote.
software_refuse_foreign_node() {
  [ -f "${PKI%/*}/kubelet.conf" ] && [ "$INSTALL_MODE" != preinstalled ] || return 0
  [ ! -f "$CONTAINERD_STARTED" ] || [ -f "$SOFTWARE_FOR_OTHERS" ] || return 0
  fail "$(hostname) belongs to a cluster that kubeadm-ha did not create" "a machine that is not part of a cluster" \
    "run 'kubeadm-ha adopt' to manage that cluster, or run 'kubeadm reset' on the machine to remove it from the cluster"
}

# Prepares a rollback: saves the current package versions, and makes later installations save each file that they
# replace.
software_keep_replaced() {
  software_begin_keeping
  [ "$INSTALL_MODE" = packages ] && [ ! -f "$SOFTWARE_VERSIONS" ] || return 0
  software_packages_use
  (umask 077 && mkdir -p "$ROLLBACK")
  software_packages_versions >"$SOFTWARE_VERSIONS.new"
  mv "$SOFTWARE_VERSIONS.new" "$SOFTWARE_VERSIONS"
}

# software_install VERSION: installs the binaries and their configuration. Does not restart any service.
software_install() {
  [ "$INSTALL_MODE" = preinstalled ] || containerd_save_original
  case $INSTALL_MODE in
    bundle)
      begin "installing Kubernetes $1 from the bundle"
      bundle_install_node
      ;;
    packages) software_packages_install "$1" ;;
  esac
}

# software_use_kubeadm VERSION: puts kubeadm VERSION first in PATH for the rest of this script. The installed kubeadm is
# not changed.
software_use_kubeadm() {
  local found
  software_refuse_kubelet "$1"
  [ "$(software_version)" != "$1" ] || return 0
  # host/install.sh has normally downloaded the new kubeadm already. In preinstalled mode, the user must install it.
  [ "$("$SOFTWARE_NEXT/kubeadm" version -o short 2>/dev/null)" = "v$1" ] || case $INSTALL_MODE in
    bundle) bundle_install bin/kubeadm "$SOFTWARE_NEXT/kubeadm" ;;
    packages) software_packages_unpack_kubeadm "$1" "$SOFTWARE_NEXT" ;;
  esac
  PATH=$SOFTWARE_NEXT:$PATH
  hash -r
  found=$(software_version)
  [ "$found" = "$1" ] || fail "kubeadm on $(hostname) is version $found" "$1" "$(software_fix)"
}

# software_refuse_kubelet VERSION: in preinstalled mode, fails if the kubelet still has a different minor version.
software_refuse_kubelet() {
  local found
  [ "$INSTALL_MODE" = preinstalled ] || return 0
  found=$(software_kubelet_version)
  [ "${found%.*}" = "${1%.*}" ] || fail "the kubelet on $(hostname) is version $found" "$1" "$(software_fix)"
}

# software_forget_kubeadm: deletes the temporary kubeadm of software_use_kubeadm.
software_forget_kubeadm() {
  rm -rf "$SOFTWARE_NEXT"
  hash -r
}

# software_is_to_come VERSION: succeeds if kubeadm-ha still has to install VERSION. The kubelet is checked too, because
# with dnf the user installs only the new kubeadm manually.
software_is_to_come() {
  [ "$INSTALL_MODE" != preinstalled ] && [ "$(software_version) $(software_kubelet_version)" != "$1 $1" ]
}

# software_has_changed VERSION: succeeds if VERSION is not installed yet, or if containerd lacks images from the bundle.
software_has_changed() {
  ! software_is_to_come "$1" || return 0
  [ "$INSTALL_MODE" = bundle ] || return 1
  bundle_use
  [ -n "$(bundle_missing_archives)" ]
}

# software_prefetch VERSION: downloads kubeadm and the images for a new version or bundle, without changing the running
# software.
software_prefetch() {
  software_has_changed "$1" || return 0
  software_use_kubeadm "$1"
  software_images "$1"
  # A restore during the upgrade needs etcdutl on every member, even without cluster.backup.
  [ "$INSTALL_MODE" = bundle ] && [ -f "$MANIFESTS/etcd.yaml" ] && ! command -v etcdutl >/dev/null || return 0
  bundle_use
  ! bundle_has bin/etcdutl || bundle_install bin/etcdutl /usr/local/bin/etcdutl
}

# software_runtime: prints a hash of the binaries and configuration that containerd and the kubelet must run with. Call
# it after the installation.
software_runtime() {
  {
    case $INSTALL_MODE in
      bundle) bundle_runtime ;;
      packages) software_packages_runtime ;;
    esac
    containerd_imported
  } | containerd_resolve_sandbox | sha256sum
}

# software_use: loads the settings of the bundle or the package repositories. Fails if the bundle or the package manager
# is unavailable.
software_use() {
  case $INSTALL_MODE in
    bundle) bundle_use ;;
    packages) software_packages_use ;;
  esac
}

# software_differs VERSION: succeeds if an installation would change anything. Call software_use first.
software_differs() {
  case $INSTALL_MODE in
    bundle) bundle_is_installed || return 0 ;;
    packages) software_packages_in_place "$1" "$(software_packages_containerd)" || return 0 ;;
    *) return 1 ;;
  esac
  ! containerd_runs_with "$(software_runtime)" || containerd_hosts_differ
}

# software_start: restarts containerd and the kubelet, unless they already run with the installed software.
software_start() {
  local wanted
  [ "$INSTALL_MODE" != preinstalled ] || return 0
  wanted=$(software_runtime)
  containerd_runs_with "$wanted" || containerd_start "$wanted"
}

# software_images VERSION: imports or pulls the images before kubeadm needs them.
software_images() {
  case $INSTALL_MODE in
    bundle) bundle_import ;;
    packages) [ ! -f "$INPUT/software/images.env" ] || images_pull "$1" ;;
  esac
}

# software_check VERSION: fails if a binary is missing, kubeadm has a different version, or a service is not usable.
software_check() {
  local found programs=("${BUNDLE_PROGRAMS[@]}")
  # Workers do not need etcdctl, and no package provides it.
  [ "$INSTALL_MODE" = bundle ] || [ -f "$INPUT/software/images.env" ] ||
    programs=(kubeadm kubelet kubectl containerd ctr runc)
  FIX=$(software_missing_fix) require_programs "${programs[@]}"
  found=$(software_version)
  [ "$found" = "$1" ] || fail "kubeadm on $(hostname) is version $found" "$1" "$(software_fix)"
  systemctl is-enabled --quiet kubelet ||
    fail "the kubelet service on $(hostname) is not enabled" "" "run 'systemctl enable kubelet' on that machine"
  [ "$INSTALL_MODE" != preinstalled ] || containerd_check
  containerd_warn_unsupported "$1" "$INSTALL_MODE"
}

software_missing_fix() {
  [ "$INSTALL_MODE" = preinstalled ] || return 0
  echo "set install.mode: packages to install them automatically. The default mode, preinstalled, installs nothing"
}

# software_version: prints the version of kubeadm, or nothing if kubeadm is not installed.
software_version() {
  local found
  found=$(kubeadm version -o short 2>/dev/null) || return 0
  echo "${found#v}"
}

software_kubelet_version() {
  kubelet --version | sed 's/^Kubernetes v//'
}

software_fix() {
  case $INSTALL_MODE in
    bundle) echo "set install.source and install.sha256 to a bundle of that version" ;;
    packages) echo "see $LOGS/packages.log on that machine" ;;
    *) echo "install that version" ;;
  esac
}

# software_ensure VERSION: installs, starts and checks all software on a machine that is not a node yet.
software_ensure() {
  software_install "$1"
  software_start
  software_images "$1"
  software_check "$1"
}

# software_match_cluster VERSION: installs the cluster's current version on a joining machine that has a different
# version. The rollout later upgrades the machine to the configured version.
software_match_cluster() {
  [ "$(software_version)" != "$1" ] || return 0
  [ "$INSTALL_MODE" != bundle ] || fail "the cluster runs Kubernetes $1, but the bundle contains $(software_version)" \
    "the cluster's current version on a joining machine" \
    "add machines before or after an upgrade, not in the same update"
  say "installing Kubernetes $1 to match the cluster"
  use_work
  software_ensure "$1"
}

# software_restore: reinstalls the previous package versions. The caller must restart the services.
software_restore() {
  [ "$INSTALL_MODE" != packages ] || software_packages_restore "$SOFTWARE_VERSIONS"
}
