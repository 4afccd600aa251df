#!/usr/bin/env bash
# Installs software from package repositories: with apt on Debian and Ubuntu, and with dnf on RHEL, its rebuilds and
# Fedora. Sourced, never run.
# Input: software/sources.env (repositories, key fingerprints and the source of containerd), software/containerd-2.toml
# and software/containerd-3.toml (for containerd 1 and 2), software/05-kubeadm-ha.conf (a drop-in for the kubelet unit).
# lint: external KUBERNETES_REPOSITORY KUBERNETES_KEY DOCKER_REPOSITORY CONTAINERD CONTAINERD_VERSION
load shell/host/packages shell/software/containerd shell/software/keys shell/software/apt shell/software/dnf
load shell/software/files

# Lists the packages that were already held before kubeadm-ha added its holds.
SOFTWARE_PACKAGES_HELD=$STATE/held-before

# software_packages ACTION ARG…: calls software_apt_ACTION or software_dnf_ACTION, depending on the package manager.
software_packages() {
  "software_${PACKAGES}_$1" "${@:2}"
}

# software_packages_add kubernetes VERSION, software_packages_add docker: adds the repository and its signing key.
software_packages_add() {
  local key=DOCKER_KEY_${PACKAGES^^}
  case $1 in
    kubernetes) software_packages add_kubernetes "$KUBERNETES_REPOSITORY/v$(cut -d. -f1,2 <<<"$2")" "$KUBERNETES_KEY" ;;
    docker) software_packages add_docker "$DOCKER_REPOSITORY" "${!key}" ;;
  esac
}

# software_packages_refresh_keys VERSION: downloads a repository's signing key again if the machine's copy has expired.
# A failure is only a warning, because no package has to be installed now.
software_packages_refresh_keys() {
  local repository key
  software_packages_use
  for repository in kubernetes docker; do
    key=$(software_packages key_file "$repository")
    [[ -f $key && -n $(software_keys_expired "$key") ]] || continue
    begin "refreshing the expired key $key"
    attempt software_packages_add "$repository" "$1"
    # shellcheck disable=SC2154  # set in load.sh
    [ "$attempted" = 0 ] ||
      warn "the signing key $key on $(hostname) has expired and could not be refreshed (docs/hosts.md)"
  done
}

# software_packages_containerd: prints the name of the containerd package to use: the configured package, else the
# installed package, else the distribution's default. Fails if the other containerd package is installed.
software_packages_containerd() {
  # shellcheck disable=SC2153  # from software/sources.env
  local wanted=$CONTAINERD package other
  if [ -z "$wanted" ]; then
    if [ -n "$(packages_version containerd.io)" ]; then
      wanted=docker
    elif [ -n "$(packages_version containerd)" ]; then
      wanted=distribution
    else
      wanted=$(software_packages default_containerd)
    fi
  fi
  case $wanted in
    docker) package=containerd.io other=containerd ;;
    *) package=containerd other=containerd.io ;;
  esac
  [ -z "$(packages_version "$other")" ] || fail "$(hostname) has the package $other $(packages_version "$other")" \
    "$package (install.containerd: $wanted)" "remove that setting to keep $other, or uninstall $other first"
  echo "$package"
}

# software_packages_fits FOUND WANTED: succeeds if the package version FOUND matches WANTED. WANTED may be a version
# prefix, or empty to match any version.
software_packages_fits() {
  [ -n "$1" ] || return 1
  case ${1#*:} in "$2" | "$2"[-.+~]*) ;; *) [ -z "$2" ] ;; esac
}

# software_packages_containerd_in_place PACKAGE: succeeds if containerd is held at a matching version. containerd is
# upgraded only when its configured version changes, never as part of a Kubernetes upgrade. Distributions soon drop old
# versions, so a rollback would be impossible.
software_packages_containerd_in_place() {
  software_packages_fits "$(packages_version "$1")" "$CONTAINERD_VERSION" && software_packages is_held "$1"
}

# software_packages_in_place VERSION CONTAINERD_PACKAGE: succeeds if every package is held at the requested version.
software_packages_in_place() {
  local package
  software_packages_containerd_in_place "$2" || return 1
  for package in kubeadm kubelet kubectl; do
    software_packages_fits "$(packages_version "$package")" "$1" && software_packages is_held "$package" || return 1
  done
}

# software_packages_use: loads the repository settings, and detects the package manager.
software_packages_use() {
  # shellcheck source=/dev/null
  . "$INPUT/software/sources.env"
  packages_use "set install.mode: bundle, which works on any Linux distribution"
}

# software_packages_install VERSION
software_packages_install() {
  local version=$1 containerd tools=() tool
  software_packages_use
  software_packages_note_held
  containerd=$(software_packages_containerd)
  if software_packages_in_place "$version" "$containerd"; then
    say "the Kubernetes $version and $containerd packages are already installed"
    software_packages_refresh_keys "$version"
  else
    software_packages_refuse_hidden "$version"
    for tool in curl gpg; do
      command -v "$tool" >/dev/null || tools+=("$(software_packages tool "$tool")")
    done
    case "$KUBERNETES_REPOSITORY $containerd $DOCKER_REPOSITORY" in
      https://* | *" containerd.io https://"*)
        [ -n "$(packages_version ca-certificates)" ] || tools+=(ca-certificates)
        ;;
    esac
    [ "${#tools[@]}" = 0 ] || packages_install "${tools[@]}"
    software_packages_add kubernetes "$version"
    software_packages_containerd_in_place "$containerd" || {
      begin "installing $containerd"
      [ "$containerd" != containerd.io ] || software_packages_add docker
      software_packages install_containerd "$containerd" "$CONTAINERD_VERSION"
    }
    begin "installing kubeadm, kubelet and kubectl $version"
    software_packages install_kubernetes "$version"
  fi
  # Without this drop-in, the packaged kubelet would crash every ten seconds until kubeadm configures it.
  software_put "$INPUT/software/05-kubeadm-ha.conf" /etc/systemd/system/kubelet.service.d/05-kubeadm-ha.conf 0644
  containerd_place "$(software_packages_config)"
}

# software_packages_refuse_hidden VERSION: fails if manually installed binaries in /usr/local would shadow the packaged
# binaries. An adopted node may keep its binaries until it needs a different kubelet version.
software_packages_refuse_hidden() {
  local program path found=() programs=(containerd kubelet kubeadm)
  if [ -f "$STATE/member" ]; then
    [ "$(kubelet --version 2>/dev/null)" != "Kubernetes v$1" ] || return 0
    programs=(kubelet)
  fi
  for program in "${programs[@]}"; do
    for path in /usr/local/{sbin,bin}/"$program"; do
      # Ignore the files that kubeadm-ha installed in a different install mode.
      [ ! -e "$path" ] || [ -e "$STATE/before$path" ] || [ -e "$STATE/before$path.absent" ] || found+=("$path")
    done
  done
  [ "${#found[@]}" = 0 ] ||
    fail "$(hostname) has binaries that would shadow the packaged binaries: ${found[*]}" \
      "no such binaries in /usr/local" \
      "remove them and their units in /etc/systemd/system and /usr/local/lib/systemd/system, then run 'pulumi up'"
}

# software_packages_unpack_kubeadm VERSION DIRECTORY: extracts kubeadm to DIRECTORY, and keeps the installed kubeadm.
software_packages_unpack_kubeadm() {
  software_packages_use
  software_packages_add kubernetes "$1"
  begin "downloading kubeadm $1"
  software_packages unpack_kubeadm "$1" "$2"
}

# software_packages_config: prints the path of the configuration file for the installed containerd version.
software_packages_config() {
  local found
  found=$(containerd_version)
  case $found in
    1.[6-9].*) echo "$INPUT/software/containerd-2.toml" ;;
    2.*) echo "$INPUT/software/containerd-3.toml" ;;
    *) fail "containerd on $(hostname) is version $found" "1.6 or later" ;;
  esac
}

# Prints the versions and configuration whose change requires a restart of containerd and the kubelet.
software_packages_runtime() {
  local containerd
  software_packages_use
  containerd=$(software_packages_containerd)
  packages_version "$containerd"
  packages_version kubelet
  cat "$(software_packages_config)" "$INPUT/software/05-kubeadm-ha.conf"
  [ ! -f "$INPUT/software/proxy.conf" ] || cat "$INPUT/software/proxy.conf"
}

# software_packages_held: prints the Kubernetes and containerd packages that are held.
software_packages_held() {
  local package
  for package in containerd containerd.io kubeadm kubelet kubectl cri-tools kubernetes-cni; do
    ! software_packages is_held "$package" 2>/dev/null || echo "$package"
  done
}

# Records which packages were held before kubeadm-ha added its own holds. Skipped on a machine that an earlier version
# of kubeadm-ha set up, because that version may have added the holds.
software_packages_note_held() {
  if [ -f "$SOFTWARE_PACKAGES_HELD" ] || [ -e "$STATE/before-unknown" ]; then return; fi
  software_packages_held >"$INPUT/held"
  write_atomic "$INPUT/held" "$SOFTWARE_PACKAGES_HELD" 0644
}

# Removes the holds that kubeadm-ha added.
software_packages_release() {
  local package held=()
  packages_use
  for package in $(software_packages_held); do
    grep -qsxF "$package" "$SOFTWARE_PACKAGES_HELD" || held+=("$package")
  done
  [ "${#held[@]}" = 0 ] || software_packages release "${held[@]}"
}

# software_packages_versions: prints "PACKAGE VERSION" for each installed node package, for software_packages_restore.
software_packages_versions() {
  local package version
  for package in containerd containerd.io kubeadm kubelet kubectl cri-tools kubernetes-cni; do
    version=$(packages_version "$package")
    [ -z "$version" ] || echo "$package $version"
  done
}

# software_packages_restore FILE: reinstalls the versions in FILE. Adds their repository again first, because each
# Kubernetes minor version has its own repository.
software_packages_restore() {
  local versions minor
  [ -f "$1" ] && ! cmp -s "$1" <(software_packages_versions) || return 0
  # Use the kubelet's version, because with dnf the user may already have installed a newer kubeadm.
  minor=$(sed -nE 's/^kubelet ([0-9]+:)?([0-9]+\.[0-9]+).*/\2/p' "$1")
  [ -z "$minor" ] || software_packages_add kubernetes "$minor"
  mapfile -t versions < <(tr ' ' '\n' <"$1")
  software_packages reinstall "${versions[@]}"
}
