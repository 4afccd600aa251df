#!/usr/bin/env bash
# Installs Kubernetes and containerd with dnf. Sourced, never run. Use it through software/packages.sh.
# lint: external DOCKER_KEY_URL  # software/sources.env
load shell/host/dnf shell/host/packages shell/software/keys

DNF_KEYS=/etc/pki/rpm-gpg
DNF_REPOSITORIES=/etc/yum.repos.d
DNF_LOCKS=/etc/dnf

# A package is held if its .repo file excludes it, or if versionlock pins it. `dnf upgrade` skips it in both cases.
software_dnf_is_held() {
  grep -qsE "^excludepkgs=(.* )?$1( |$)" "$DNF_REPOSITORIES"/kubeadm-ha-*.repo || software_dnf_is_version_locked "$1"
}

# dnf 4 and dnf 5 store version locks in different files.
software_dnf_is_version_locked() {
  grep -qsE "^$1-[0-9]" "$DNF_LOCKS/plugins/versionlock.list" ||
    grep -qsE "^name = \"$1\"" "$DNF_LOCKS/versionlock.toml"
}

software_dnf_tool() {
  case $1 in gpg) echo gnupg2 ;; *) echo "$1" ;; esac
}

# RHEL and its rebuilds have no containerd package.
software_dnf_default_containerd() {
  local ID=""
  # shellcheck source=/dev/null
  . /etc/os-release
  case $ID in fedora | amzn) echo distribution ;; *) echo docker ;; esac
}

# software_dnf_repository NAME URL KEY PACKAGES: adds the repository, and excludes PACKAGES from upgrades. dnf rejects
# packages that KEY did not sign.
software_dnf_repository() {
  local file=$INPUT/$1.repo
  # metadata_expire makes a new patch release visible at once, instead of after dnf's default of two days.
  # skip_if_unavailable keeps dnf working for other users, who may lack the proxy settings to reach this repository.
  printf '%s\n' "[$1]" "name=$1" "baseurl=$2" enabled=1 gpgcheck=1 "gpgkey=file://$3" "excludepkgs=$4" \
    metadata_expire=60 skip_if_unavailable=1 >"$file"
  write_if_changed "$file" "$DNF_REPOSITORIES/$1.repo" || true
}

# software_dnf_key_file kubernetes|docker
software_dnf_key_file() {
  echo "$DNF_KEYS/kubeadm-ha-$1"
}

# software_dnf_refresh_imported FINGERPRINT KEY: replaces an expired signing key in the rpm database with the file KEY.
# rpm keeps its own copy of each key, and dnf does not update that copy.
software_dnf_refresh_imported() {
  local id=${1,,} imported
  # rpm before version 6 names a key by the last eight digits of its fingerprint. Later versions use all digits.
  for imported in "gpg-pubkey-${id: -8}" "gpg-pubkey-$id"; do
    rpm -q --qf '%{DESCRIPTION}\n' "$imported" >"$WORK/imported" || continue
    [[ -n $(software_keys_expired "$WORK/imported") && -z $(software_keys_expired "$2") ]] || continue
    { packages_unlocked rpm --erase --allmatches "$imported" && packages_unlocked rpm --import "$2"; } ||
      fail "cannot replace the expired key $imported on $(hostname)" "" "see $LOGS/packages.log on that machine"
  done
}

# software_dnf_add_kubernetes URL FINGERPRINT: URL does not include the trailing /rpm.
software_dnf_add_kubernetes() {
  local key=$DNF_KEYS/kubeadm-ha-kubernetes
  software_keys_fetch "the Kubernetes packages" "$(software_dnf_kubernetes_key_urls "$1")" "$2" "$key"
  software_dnf_refresh_imported "$2" "$key"
  software_dnf_repository kubeadm-ha-kubernetes "$1/rpm/" "$key" "kubeadm kubelet kubectl cri-tools kubernetes-cni"
}

# software_dnf_add_docker URL FINGERPRINT
# shellcheck disable=SC2016  # dnf expands these variables
software_dnf_add_docker() {
  local key=$DNF_KEYS/kubeadm-ha-docker system
  system=$(software_dnf_docker_system)
  software_keys_fetch "Docker's packages" "$(software_dnf_docker_key_url "$1")" "$2" "$key"
  software_dnf_refresh_imported "$2" "$key"
  software_dnf_repository kubeadm-ha-docker "$1/$system/"'$releasever/$basearch/stable' "$key" containerd.io
}

software_dnf_kubernetes_key_urls() {
  software_keys_kubernetes_urls "$1" rpm/repodata/repomd.xml.key
}

software_dnf_docker_key_url() {
  local system
  system=$(software_dnf_docker_system) || exit 1
  echo "${DOCKER_KEY_URL:-$1/$system/gpg}"
}

# Prints the folder of Docker's repository that has the packages for this distribution.
software_dnf_docker_system() {
  local ID=""
  # shellcheck source=/dev/null
  . /etc/os-release
  case $ID in
    fedora | rhel) echo "$ID" ;;
    amzn)
      fail "Docker has no packages for Amazon Linux" "Fedora, RHEL or one of its rebuilds" \
        "set install.containerd: distribution"
      ;;
    *) echo centos ;;
  esac
}

# software_dnf_install_from REPOSITORY PACKAGE…: installs the packages although the .repo file excludes them.
software_dnf_install_from() {
  dnf_run --setopt="disable_excludes=$1" --setopt="$1.skip_if_unavailable=0" install "${@:2}" ||
    fail "cannot install ${*:2} on $(hostname)" "" \
      "see $LOGS/packages.log on that machine; if it needs a proxy, set install.proxy"
}

# software_dnf_install_containerd PACKAGE VERSION: VERSION may be a version prefix, or empty.
software_dnf_install_containerd() {
  if [ "$1" = containerd.io ]; then
    software_dnf_install_from kubeadm-ha-docker "$1${2:+-$2*}"
  else
    software_dnf_install_version_locked "$1" "$2"
  fi
}

# software_dnf_install_version_locked PACKAGE VERSION: installs a distribution package and holds it with versionlock,
# because kubeadm-ha does not edit the distribution's .repo files.
software_dnf_install_version_locked() {
  dnf versionlock --help >/dev/null 2>&1 || dnf_install 'dnf-command(versionlock)'
  ! software_dnf_is_version_locked "$1" || dnf_run versionlock delete "$1" ||
    fail "cannot remove the version lock of $1 on $(hostname)"
  dnf_install "$1${2:+-$2*}"
  dnf_run versionlock add "$1" ||
    fail "cannot lock the version of $1 on $(hostname)" "" "see $LOGS/packages.log on that machine"
}

# Removes the version locks of the given packages. Packages held by `excludepkgs` are released when kubeadm-ha's .repo
# file is deleted.
software_dnf_release() {
  local package
  for package; do
    ! software_dnf_is_version_locked "$package" || dnf_run versionlock delete "$package" ||
      fail "cannot remove the version lock of $package on $(hostname)" "" "see $LOGS/packages.log on that machine"
  done
}

# software_dnf_install_kubernetes VERSION
software_dnf_install_kubernetes() {
  software_dnf_install_from kubeadm-ha-kubernetes "kubeadm-$1" "kubelet-$1" "kubectl-$1" cri-tools kubernetes-cni
}

# software_dnf_unpack_kubeadm VERSION DIRECTORY: always fails, because dnf cannot extract a package without installing
# it.
software_dnf_unpack_kubeadm() {
  fail "kubeadm on $(hostname) is not version $1 yet" "kubeadm $1, installed before the other packages are upgraded" \
    "run 'dnf install --setopt=disable_excludes=kubeadm-ha-kubernetes kubeadm-$1' on that machine, then run 'pulumi up'"
}

# software_dnf_reinstall PACKAGE VERSION…: installs the given package and version pairs, for a rollback.
software_dnf_reinstall() {
  while [ $# -gt 0 ]; do
    case $1 in
      containerd) software_dnf_install_version_locked "$1" "$2" ;;
      *)
        dnf_run --setopt=disable_excludes=all install "$1-$2" ||
          dnf_run --setopt=disable_excludes=all downgrade "$1-$2" ||
          fail "cannot reinstall $1 $2 on $(hostname)" "" "see $LOGS/packages.log on that machine"
        ;;
    esac
    shift 2
  done
}
