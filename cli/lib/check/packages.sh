#!/usr/bin/env bash
# Checks for `kubeadm-ha check` that a machine has the distribution packages that it needs, or can install them.
# Sourced, never run. Input: balancer, on a load balancer; node-local, on a node that runs its own proxy.
load cli/lib/check/host host/extra-packages shell/host/tools shell/software/install

packages_distribution() {
  [ "$INSTALL_MODE" = bundle ] || return 0
  packages_require "$(packages_missing | xargs)" "these packages, because a bundle does not contain them"
}

packages_extra() {
  local missing
  missing=$(extra_packages_missing)
  [[ -z $missing || $INSTALL_MODE != preinstalled ]] || extra_packages_refuse "$missing"
  packages_require "$missing" "all packages in extraPackages"
}

# packages_require PACKAGES EXPECTED: fails if the machine's repositories do not offer these missing packages.
packages_require() {
  local missing=$1 status=0
  [ -n "$missing" ] || return 0
  use_work
  # shellcheck disable=SC2086  # package names
  packages_are_offered $missing >/dev/null 2>&1 || status=$?
  if [ "$status" = 124 ]; then
    host_advise "not installed on $(hostname): $missing; its repositories did not respond in time" \
      "$2" "if the machine is air-gapped, install them"
  elif [ "$status" != 0 ]; then
    fail "not installed on $(hostname), and not available from its repositories: $missing" \
      "$2" "install them, or configure a repository that has them"
  fi
}

# Prints the missing packages without which `pulumi up` fails.
packages_missing() {
  local kind address tool tools=() role=$HOST_ROLE
  ! host_is_node || role=node
  for tool in $(tools_missing "$role" bundle); do
    [[ " ${TOOLS_REQUIRED[*]} " != *" $tool "* ]] || tools+=("$tool")
  done
  tools_packages "${tools[@]}"
  [ ! -f "$INPUT/node-local" ] || for tool in haproxy socat; do tools_has "$tool" || echo "$tool"; done
  [ -f "$INPUT/balancer" ] || return 0
  read -r kind address _ <"$INPUT/balancer" || true
  tools_has "$kind" || echo "$kind"
  [ -z "$address" ] || tools_has keepalived || echo keepalived
  if [ "$kind" = haproxy ] || [ -n "$address" ]; then tools_has socat || echo socat; fi
  if [ "$kind" != haproxy ] && ! compgen -G '/usr/lib*/nginx/modules/ngx_stream_module.so' >/dev/null &&
    [[ "$(nginx -V 2>&1) " != *"--with-stream "* ]]; then
    if tools_has apt-get; then echo libnginx-mod-stream; else echo nginx-mod-stream; fi
  fi
}

# packages_are_offered PACKAGE…: downloads the package lists to a temporary folder, because the machine's own lists
# may name packages in a repository that is unreachable. Returns 124 after a timeout.
packages_are_offered() {
  local found package options=(-qq -o "Dir::State::lists=$WORK" -o Acquire::Retries=0)
  options+=(-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
  if tools_has apt-get; then
    mkdir "$WORK/partial"
    proxied timeout -k 1 13 apt-get "${options[@]}" -o Acquire::Languages=none update || [ $? != 124 ] || return 124
    apt-get "${options[@]}" --simulate --no-install-recommends -o APT::Cmd::Pattern-Only=true install "$@"
  else
    found=$(proxied timeout -k 1 15 dnf -q --setopt={cachedir,logdir}="$WORK" repoquery "$@") || return
    for package; do grep -q "^$package-[0-9]" <<<"$found" || return 1; done
  fi
}
