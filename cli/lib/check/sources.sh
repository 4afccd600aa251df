#!/usr/bin/env bash
# Checks for `kubeadm-ha check` that a node can get its software and images. Sourced, never run.
# Input: version; the input of shell/software/install.sh; registries, with one line of alternative URLs per registry.
load cli/lib/check/host shell/software/install shell/host/packages shell/host/tools shell/software/keys
load shell/software/packages

SOURCES_VERSION=$(cat "$INPUT/version")

sources_check_software() {
  host_is_new_node || return 0
  software_use
  case $INSTALL_MODE in
    preinstalled) software_check "$SOURCES_VERSION" ;;
    packages)
      software_packages_containerd >/dev/null
      software_packages_refuse_hidden "$SOURCES_VERSION"
      command -v curl >/dev/null ||
        host_advise "the repositories and registries were not checked, because $(hostname) has no curl" \
          "an installed curl" "install curl to check them now; otherwise 'pulumi up' installs it"
      ;;
  esac
}

# Succeeds if the machine will download packages and images, and has the tools to check their sources.
sources_are_checked() {
  host_is_node && [ "$INSTALL_MODE" = packages ] && command -v curl >/dev/null && command -v apt-get dnf >/dev/null
}

sources_check_kubernetes_repository() {
  local urls
  sources_are_checked || return 0
  software_use
  urls=$(software_packages kubernetes_key_urls "$KUBERNETES_REPOSITORY/v${SOURCES_VERSION%.*}")
  sources_check_key "the Kubernetes packages" "$urls" "$KUBERNETES_KEY" "$(software_packages key_file kubernetes)"
}

sources_check_docker_repository() {
  local url key
  sources_are_checked || return 0
  software_use
  [ "$(software_packages_containerd 2>/dev/null)" = containerd.io ] || return 0
  url=$(software_packages docker_key_url "$DOCKER_REPOSITORY")
  key=DOCKER_KEY_${PACKAGES^^}
  sources_check_key "Docker's packages" "$url" "${!key}" "$(software_packages key_file docker)"
}

# sources_check_key NAME URLS FINGERPRINT FILE: checks a repository through its signing key. See software_keys_verify.
sources_check_key() {
  local error status=0 url=${2%%$'\n'*}
  error=$(proxied curl -fsSL --max-time 5 -o /dev/null "$url" 2>&1) || status=$?
  # With these two statuses, curl has reached the server but cannot verify its certificate.
  if [[ $status =~ ^(60|77)$ ]] && ! tools_has ca-certificates; then
    host_advise "the signing key of $1 was not checked, because $(hostname) has no CA certificates" \
      "the package ca-certificates" "install ca-certificates to check the key now; otherwise 'pulumi up' installs it"
    return
  fi
  [ "$status" = 0 ] ||
    fail "cannot download the signing key of $1 from $url: $error" "a reachable repository" \
      "check that $(hostname) can reach this URL; if it needs a proxy, set install.proxy"
  use_work
  ! command -v gpg >/dev/null || software_keys_verify "$@"
}

sources_check_registries() {
  local urls
  sources_are_checked || return 0
  while read -ra urls; do sources_check_registry "${urls[@]}" & done <"$INPUT/registries"
  wait
}

# sources_check_registry URL…: reports an error unless one of the URLs responds. The request has no credentials, so any HTTP
# status counts. The certificate is not verified, because containerd may use different CAs.
sources_check_registry() {
  local url error
  for url; do
    ! error=$(proxied curl -sSk --max-time $((6 / $#)) -o /dev/null "$url" 2>&1) || return 0
  done
  # Print the message with a single write, because the registries are checked in parallel.
  cat <<<"$(fail "cannot reach the image registry $1: $error" "a reachable registry" \
    "check that $(hostname) can reach this URL, or set install.proxy or install.registryMirrors" 2>&1)"
}
