#!/usr/bin/env bash
# The software of a node: container runtime, programs, images, in the way that is configured. Sourced, never run;
# install.sh, the joins and the roll-out call it, and nobody else.
# Input: software/way (bundle, packages or preinstalled) and what that way needs, as its own file says.
load shell/software/bundle shell/software/packages shell/software/images

INSTALL_MODE=$(cat "$INPUT/software/way")
# Where the packages' versions before a change are noted.
SOFTWARE_VERSIONS=$ROLLBACK/packages
# Where a kubeadm is whose version the machine is to get, beside the one that it has.
SOFTWARE_NEXT=$STATE/next

# From here on, what an installation replaces is kept, so that software_restore can put it back.
software_keep_replaced() {
  software_begin_keeping
  [ "$INSTALL_MODE" = packages ] && [ ! -f "$SOFTWARE_VERSIONS" ] || return 0
  software_packages_use
  (umask 077 && mkdir -p "$ROLLBACK")
  software_packages_versions >"$SOFTWARE_VERSIONS.new"
  mv "$SOFTWARE_VERSIONS.new" "$SOFTWARE_VERSIONS"
}

# software_install VERSION: brings programs and configuration to their places; nothing that runs is restarted for it.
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

# software_use_kubeadm VERSION: from here on this step has kubeadm of that version. What is installed stays as it is.
software_use_kubeadm() {
  local found
  software_refuse_kubelet "$1"
  [ "$(software_version)" != "$1" ] || return 0
  # The stage has brought it, unless whoever installs programs himself was asked to.
  [ "$("$SOFTWARE_NEXT/kubeadm" version -o short 2>/dev/null)" = "v$1" ] || case $INSTALL_MODE in
    bundle) bundle_install bin/kubeadm "$SOFTWARE_NEXT/kubeadm" ;;
    packages) software_packages_unpack_kubeadm "$1" "$SOFTWARE_NEXT" ;;
  esac
  PATH=$SOFTWARE_NEXT:$PATH
  hash -r
  found=$(software_version)
  [ "$found" = "$1" ] || fail "kubeadm on $(hostname) is $found" "$1" "$(software_fix)"
}

# software_refuse_kubelet VERSION: fails where programs are a person's business, and the kubelet is of another minor
# version yet.
software_refuse_kubelet() {
  local found
  [ "$INSTALL_MODE" = preinstalled ] || return 0
  found=$(software_kubelet_version)
  [ "${found%.*}" = "${1%.*}" ] || fail "the kubelet on $(hostname) is $found" "$1" "$(software_fix)"
}

# software_forget_kubeadm: the one beside has served.
software_forget_kubeadm() {
  rm -rf "$SOFTWARE_NEXT"
  hash -r
}

# software_is_to_come VERSION: whether the machine has another one, and not by somebody else's hands. With dnf a person
# has brought kubeadm, and nothing else.
software_is_to_come() {
  [ "$INSTALL_MODE" != preinstalled ] && [ "$(software_version) $(software_kubelet_version)" != "$1 $1" ]
}

# software_has_changed VERSION: whether software_prefetch has anything to do.
software_has_changed() {
  ! software_is_to_come "$1" || return 0
  [ "$INSTALL_MODE" = bundle ] || return 1
  bundle_use
  [ -n "$(bundle_missing_archives)" ]
}

# software_prefetch VERSION: what a node needs beside what it runs with, before it gets a new version or a new bundle.
software_prefetch() {
  software_has_changed "$1" || return 0
  software_use_kubeadm "$1"
  software_images "$1"
}

# software_runtime: the fingerprint of what the services are to run with, once it is installed.
software_runtime() {
  case $INSTALL_MODE in
    bundle) bundle_runtime ;;
    packages) software_packages_runtime ;;
  esac | sha256sum
}

# software_use: reads where it comes from; fails where that cannot be reached.
software_use() {
  case $INSTALL_MODE in
    bundle) bundle_use ;;
    packages) software_packages_use ;;
  esac
}

# software_differs VERSION, after software_use: whether an installation would change anything.
software_differs() {
  case $INSTALL_MODE in
    bundle) bundle_is_installed || return 0 ;;
    packages) software_packages_in_place "$1" "$(software_packages_containerd)" || return 0 ;;
    *) return 1 ;;
  esac
  ! containerd_runs_with "$(software_runtime)" || containerd_hosts_differ
}

# software_start: the services, with what is installed, unless they run with it.
software_start() {
  local wanted
  [ "$INSTALL_MODE" != preinstalled ] || return 0
  wanted=$(software_runtime)
  containerd_runs_with "$wanted" || containerd_start "$wanted"
}

# software_images VERSION: what containerd is to have before kubeadm asks for it.
software_images() {
  case $INSTALL_MODE in
    bundle) bundle_import ;;
    packages) [ ! -f "$INPUT/software/images.env" ] || images_pull "$1" ;;
  esac
}

# software_check VERSION: fails where a program is missing, or is of another version.
software_check() {
  local found programs=("${BUNDLE_PROGRAMS[@]}")
  # What a worker does not need, no package brings.
  [ "$INSTALL_MODE" = bundle ] || [ -f "$INPUT/software/images.env" ] ||
    programs=(kubeadm kubelet kubectl containerd ctr runc)
  FIX=$(software_missing_fix) require_programs "${programs[@]}"
  found=$(software_version)
  [ "$found" = "$1" ] || fail "kubeadm on $(hostname) is $found" "$1" "$(software_fix)"
  systemctl is-enabled --quiet kubelet ||
    fail "the kubelet of $(hostname) is not enabled" "" "systemctl enable kubelet"
  [ "$INSTALL_MODE" != preinstalled ] || containerd_check
  containerd_warn_unsupported "$1" "$INSTALL_MODE"
}

software_missing_fix() {
  [ "$INSTALL_MODE" = preinstalled ] || return 0
  echo "set install.mode: packages to have them installed. The default mode, preinstalled, installs nothing"
}

# software_version: of Kubernetes, as the programs are.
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
    bundle) echo "name a bundle of that version in install.source and install.sha256" ;;
    packages) echo "see $LOGS/packages.log there" ;;
    *) echo "install that version" ;;
  esac
}

# software_ensure VERSION: all of it, for a machine that is not a node yet.
software_ensure() {
  software_install "$1"
  software_start
  software_images "$1"
  software_check "$1"
}

# software_match_cluster VERSION: what the cluster has, where the machine that joins it has another. What is configured
# beyond that comes with the roll-out.
software_match_cluster() {
  [ "$(software_version)" != "$1" ] || return 0
  [ "$INSTALL_MODE" != bundle ] || fail "the cluster has Kubernetes $1, and the bundle $(software_version)" \
    "the version that the cluster has, for a machine that joins it" "add machines before an upgrade or after it"
  say "the cluster has Kubernetes $1"
  use_work
  software_ensure "$1"
}

# software_restore: what was there before; the services are restarted by whoever asks for it.
software_restore() {
  [ "$INSTALL_MODE" != packages ] || software_packages_restore "$SOFTWARE_VERSIONS"
}
