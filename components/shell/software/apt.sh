#!/usr/bin/env bash
# Installs Kubernetes and containerd with apt. Sourced, never run. Use it through software/packages.sh.
# lint: requires software_packages_fits
# lint: external DOCKER_KEY_URL  # software/sources.env
load shell/host/apt shell/host/packages shell/software/keys

APT_KEYRINGS=/etc/apt/keyrings
APT_SOURCES=/etc/apt/sources.list.d
APT_LIST=/etc/apt/sources.list

software_apt_is_held() {
  [ "$(apt-mark showhold "$1")" = "$1" ]
}

software_apt_tool() {
  echo "$1"
}

# Debian 11's containerd is too old for every supported kubelet.
software_apt_default_containerd() {
  local ID="" VERSION_ID=""
  # shellcheck source=/dev/null
  . /etc/os-release
  if [ "$ID $VERSION_ID" = "debian 11" ]; then echo docker; else echo distribution; fi
}

# software_apt_repository NAME URL SUITE COMPONENT KEY: adds the repository, and updates only its package list. apt
# rejects anything that KEY did not sign.
software_apt_repository() {
  local file=$INPUT/$1.sources
  printf 'Types: deb\nURIs: %s\nSuites: %s\n%sSigned-By: %s\n' "$2" "$3" "${4:+Components: $4
}" "$5" >"$file"
  write_if_changed "$file" "$APT_SOURCES/$1.sources" || true
  apt_repair
  begin "downloading the package list from $2"
  apt_run update -o "Dir::Etc::sourcelist=$APT_SOURCES/$1.sources" -o Dir::Etc::sourceparts=- \
    -o APT::Get::List-Cleanup=0 -o APT::Update::Error-Mode=any ||
    fail "cannot use the repository at $2" "" \
      "see $LOGS/packages.log on $(hostname); if the machine needs a proxy, set install.proxy"
}

# software_apt_others URL: prints "FILE KEYRING" for each apt source for URL that kubeadm-ha did not create. KEYRING is
# empty if the source has no keyring, and "inside" if the key is embedded in the source.
software_apt_others() {
  local file
  for file in "$APT_LIST" "$APT_SOURCES"/*.list "$APT_SOURCES"/*.sources; do
    if [ ! -f "$file" ] || [[ ${file##*/} == kubeadm-ha-* ]]; then continue; fi
    awk -v url="${1%/}" -v file="$file" '
      function tell() { if (found && enabled) print file, keyring; found = 0; enabled = 1; keyring = "" }
      function named(text) { sub(/\/$/, "", text); return text == url }
      BEGIN { enabled = 1 }
      /^deb[ \t]/ {
        for (i = 2; i <= NF; i++) if (named($i)) found = 1
        if (match($0, /signed-by=[^] \t]+/)) keyring = substr($0, RSTART + 10, RLENGTH - 10)
        tell()
      }
      /^[ \t]*$/ { tell() }
      tolower($1) == "uris:" { for (i = 2; i <= NF; i++) if (named($i)) found = 1 }
      tolower($1) == "signed-by:" { keyring = NF > 1 ? $2 : "inside" }
      tolower($1) == "enabled:" { enabled = tolower($2) !~ /^(no|false|0)$/ }
      END { tell() }' "$file"
  done
}

# software_apt_keyring URL FINGERPRINT KEY: prints the path of the keyring for the repository at URL. The default is the
# file KEY. If another apt source for URL already has a keyring with the same key, prints that keyring instead. apt
# refuses to read any source if two sources for one repository name different keyrings.
software_apt_keyring() {
  local file keyring
  read -r file keyring < <(software_apt_others "$1") || true
  if [ -z "$file" ]; then
    echo "$3"
  elif [ -f "$keyring" ] && [ "$(software_keys_fingerprint "$keyring")" = "$2" ]; then
    [ -z "$(software_keys_expired "$keyring")" ] || software_apt_refresh_keyring "$keyring" "$3"
    echo "$keyring"
  else
    fail "$file on $(hostname) already defines the repository $1 (keyring: ${keyring:-none})" \
      "no other source for this repository, or a source whose keyring file contains only the key $2" \
      "remove that source, or set its Signed-By to a file with the key from ${1%/}"
  fi
}

# software_apt_refresh_keyring KEYRING KEY: overwrites the expired KEYRING with the key file KEY. Converts the key to
# binary unless KEYRING ends in .asc, because apt infers the format from the file name.
software_apt_refresh_keyring() {
  say "refreshing the expired key $1"
  if [[ $1 == *.asc ]]; then cat "$2"; else software_keys_gpg --dearmor <"$2"; fi >"$WORK/keyring" ||
    fail "cannot convert the key for $1: $(tail -n 1 "$WORK/gpg")"
  write_atomic "$WORK/keyring" "$1" 0644
}

# software_apt_key_file kubernetes|docker: prints the keyring that apt uses to verify this repository.
software_apt_key_file() {
  sed -n 's/^Signed-By: //p' "$APT_SOURCES/kubeadm-ha-$1.sources" 2>/dev/null || true
}

# software_apt_add_kubernetes URL FINGERPRINT: URL does not include the trailing /deb.
software_apt_add_kubernetes() {
  local key=$APT_KEYRINGS/kubeadm-ha-kubernetes.asc
  software_keys_fetch "the Kubernetes packages" "$(software_apt_kubernetes_key_urls "$1")" "$2" "$key"
  key=$(software_apt_keyring "$1/deb/" "$2" "$key")
  software_apt_repository kubeadm-ha-kubernetes "$1/deb/" / "" "$key"
}

# software_apt_add_docker URL FINGERPRINT
software_apt_add_docker() {
  local key=$APT_KEYRINGS/kubeadm-ha-docker.asc url ID="" VERSION_CODENAME=""
  # shellcheck source=/dev/null
  . /etc/os-release
  url=$(software_apt_docker_key_url "$1")
  software_keys_fetch "Docker's packages" "$url" "$2" "$key"
  key=$(software_apt_keyring "$1/$ID" "$2" "$key")
  software_apt_repository kubeadm-ha-docker "$1/$ID" "$VERSION_CODENAME" stable "$key"
}

software_apt_kubernetes_key_urls() {
  software_keys_kubernetes_urls "$1" deb/Release.key
}

software_apt_docker_key_url() {
  local ID=""
  # shellcheck source=/dev/null
  . /etc/os-release
  case $ID in
    debian | ubuntu) echo "${DOCKER_KEY_URL:-$1/$ID/gpg}" ;;
    *) fail "Docker has no packages for $ID" "debian or ubuntu" "set install.containerd: distribution" ;;
  esac
}

# software_apt_newest PACKAGE VERSION: prints the newest available version that equals VERSION or has it as a prefix.
software_apt_newest() {
  local found newest="" all
  all=$(apt-cache madison "$1" | awk '$NF != "Sources" { print $3 }')
  for found in $all; do
    software_packages_fits "$found" "$2" || continue
    if [ -z "$newest" ] || dpkg --compare-versions "$found" gt "$newest"; then newest=$found; fi
  done
  [ -n "$newest" ] ||
    fail "package $1 ${2:-(any version)} is not available on $(hostname)" \
      "$([ -n "$all" ] && echo "one of: $(head -n 10 <<<"$all" | xargs)" || echo "a repository that has $1")" \
      "run 'apt-get update' and 'apt-cache policy $1' on that machine to list the available versions"
  echo "$newest"
}

# software_apt_install PACKAGE=VERSION…: installs exactly these versions, and holds them.
software_apt_install() {
  apt_run install --no-install-recommends --allow-change-held-packages --allow-downgrades "$@" ||
    fail "cannot install $* on $(hostname)" "" "see $LOGS/packages.log on that machine"
  packages_unlocked apt-mark hold "${@%%=*}" || fail "cannot hold the packages ${*%%=*} on $(hostname)"
}

software_apt_release() {
  packages_unlocked apt-mark unhold "$@" || fail "cannot remove the package hold of $* on $(hostname)" "" \
    "see $LOGS/packages.log on that machine"
}

# software_apt_install_containerd PACKAGE VERSION: VERSION may be a version prefix, or empty.
software_apt_install_containerd() {
  local found
  apt_update_all
  found=$(software_apt_newest "$1" "$2")
  software_apt_install "$1=$found"
}

# software_apt_install_kubernetes VERSION
software_apt_install_kubernetes() {
  local package found wanted=()
  # The kubelet depends on packages of the distribution, such as iptables.
  apt_update_all
  for package in kubeadm kubelet kubectl; do
    found=$(software_apt_newest "$package" "$1")
    wanted+=("$package=$found")
  done
  for package in cri-tools kubernetes-cni; do
    found=$(software_apt_newest "$package" "")
    wanted+=("$package=$found")
  done
  software_apt_install "${wanted[@]}"
}

# software_apt_unpack_kubeadm VERSION DIRECTORY
software_apt_unpack_kubeadm() {
  local found
  found=$(software_apt_newest kubeadm "$1")
  (cd "$WORK" && apt_run download "kubeadm=$found") ||
    fail "cannot download kubeadm $found on $(hostname)" "" "see $LOGS/packages.log on that machine"
  dpkg-deb -x "$WORK"/kubeadm_*.deb "$WORK/kubeadm"
  write_atomic "$WORK/kubeadm/usr/bin/kubeadm" "$2/kubeadm" 0755
}

# software_apt_reinstall PACKAGE VERSION…: installs the given package and version pairs, for a rollback.
software_apt_reinstall() {
  local wanted=()
  while [ $# -gt 0 ]; do
    wanted+=("$1=$2")
    shift 2
  done
  software_apt_install "${wanted[@]}"
}
