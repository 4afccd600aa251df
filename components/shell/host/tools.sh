#!/usr/bin/env bash
# Finds and installs the system tools that a minimal image lacks. Sourced, never run.
# ROLE is node, etcd or load-balancer. MODE is the install mode.
load shell/host/boot shell/host/packages

# No machine can be set up without these tools. Each other tool serves a single task, which docs/hosts.md names.
TOOLS_REQUIRED=(curl ip ss cmp sysctl)

# tools_missing ROLE MODE: prints the missing tools, one per line.
tools_missing() {
  local tool tools=(curl ip ss cmp)
  [ "$1" = load-balancer ] || tools+=(openssl ca-certificates tar)
  if [ "$1" = node ]; then
    tools+=(sysctl pkill nft dbus)
    # The kubelet's package depends on iptables.
    [ "$2" = packages ] || tools+=(iptables)
    boot_in_container || tools+=(modprobe)
  fi
  for tool in "${tools[@]}"; do tools_has "$tool" || echo "$tool"; done
}

tools_has() {
  case $1 in
    ca-certificates)
      [[ -s /etc/ssl/certs/ca-certificates.crt || -s /etc/ssl/ca-bundle.pem || -d /etc/pki/ca-trust/extracted ]]
      ;;
    dbus) [ -e /run/dbus/system_bus_socket ] ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

# tools_packages TOOL…: prints the packages that contain the tools, on one line.
tools_packages() {
  local tool manager=dnf
  ! tools_has apt-get || manager=apt
  for tool; do
    case $manager:$tool in
      apt:ip | apt:ss) echo iproute2 ;;
      dnf:ip | dnf:ss) echo iproute ;;
      apt:sysctl | apt:pkill) echo procps ;;
      dnf:sysctl | dnf:pkill) echo procps-ng ;;
      dnf:iptables) echo iptables-nft ;;
      *:cmp) echo diffutils ;;
      *:modprobe) echo kmod ;;
      *:nft) echo nftables ;;
      *) echo "$tool" ;;
    esac
  done | sort -u | paste -sd' '
}

# tools_can_install MODE
tools_can_install() {
  [ "$1" != preinstalled ] && { tools_has apt-get || tools_has dnf; }
}

# tools_ensure ROLE MODE: installs the missing tools if possible, and reports the tools that are still missing.
tools_ensure() {
  local missing_tools packages
  mapfile -t missing_tools < <(tools_missing "$@")
  [ "${#missing_tools[@]}" != 0 ] || return 0
  if tools_can_install "$2"; then
    read -ra packages < <(tools_packages "${missing_tools[@]}")
    # A machine that installs from a bundle or an archive may be air-gapped.
    if [ "$2" = packages ]; then packages_install "${packages[@]}"; else attempt packages_install "${packages[@]}"; fi
  fi
  tools_report "$@"
}

# tools_report ROLE MODE: fails if a required tool is missing, and warns about the other missing tools.
tools_report() {
  local missing_tools tool found fix
  mapfile -t missing_tools < <(tools_missing "$@")
  [ "${#missing_tools[@]}" != 0 ] || return 0
  found="not installed on $(hostname): ${missing_tools[*]}"
  fix="install these packages: $(tools_packages "${missing_tools[@]}")"
  for tool in "${missing_tools[@]}"; do
    [[ " ${TOOLS_REQUIRED[*]} " != *" $tool "* ]] || fail "$found" "the tools in docs/hosts.md#system-tools" "$fix"
  done
  warn "$found; $fix (docs/hosts.md#system-tools)"
}
