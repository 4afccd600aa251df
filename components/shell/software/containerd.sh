#!/usr/bin/env bash
# Configures containerd, and starts the containerd and kubelet services. Sourced, never run.
# Optional input: software/proxy.conf, and software/certs.d/ with one folder per registry (hosts.toml, and ca.crt if the
# registry has a private CA).
load shell/host/original-files shell/software/files shell/software/containerd-config

CONTAINERD_DROP_IN=/etc/systemd/system/containerd.service.d/kubeadm-ha-proxy.conf
CONTAINERD_DATA=/var/lib/containerd
# containerd's metadata database. It exists if containerd has ever run on this machine.
CONTAINERD_DATABASE=$CONTAINERD_DATA/io.containerd.metadata.v1.bolt/meta.db
# A file with a hash of the binaries and configuration that containerd and the kubelet were last started with.
CONTAINERD_STARTED=$STATE/started
# This file exists on an adopted node. kubeadm-ha then keeps the node's containerd configuration, because it may contain
# other runtimes and passwords.
CONTAINERD_OWN=$STATE/own-containerd
# The registry configuration. containerd reads it for each pull, so a change needs no restart.
CONTAINERD_CERTS=/etc/containerd/certs.d
# Lists the files that kubeadm-ha wrote to CONTAINERD_CERTS, one per line.
CONTAINERD_MIRRORS=$STATE/mirrors

# Records whether containerd and the kubelet are enabled, and whether containerd has data. Installing their packages
# changes both, and resetting the machine restores the original state.
containerd_save_original() {
  original_save_enabled containerd
  original_save_enabled kubelet
  [ -e "$CONTAINERD_DATABASE" ] || save_original "$CONTAINERD_DATABASE"
}

# Copies standard input to standard output, and replaces the pause tag "kubeadm-default" with the tag that the installed
# kubeadm expects. The renderer uses that placeholder for an untested Kubernetes version.
containerd_resolve_sandbox() {
  local tag placeholder=/pause:kubeadm-default
  if ! grep -qsF "$placeholder" "$INPUT"/software/containerd-*.toml; then
    cat
    return
  fi
  # Without a version, kubeadm would look up the latest release on the internet.
  tag=$(kubeadm config images list --kubernetes-version "$(kubeadm version -o short)" | sed -n 's|.*/pause:||p') || true
  [[ $tag =~ ^[[:alnum:]._-]+$ ]] || fail "kubeadm on $(hostname) does not report its pause image" \
    "a pause image in the output of 'kubeadm config images list'" "run that command on the machine to see the error"
  sed "s|$placeholder|/pause:$tag|"
}

# containerd_place CONFIG: installs containerd's configuration, including its proxy and registry settings.
containerd_place() {
  local file
  if [ ! -e "$CONTAINERD_OWN" ]; then
    containerd_resolve_sandbox <"$1" >"$INPUT/resolved.toml"
    containerd_configure "$INPUT/resolved.toml"
  fi
  # Write each ca.crt before the hosts.toml that refers to it, and delete each ca.crt after its hosts.toml.
  for file in $(containerd_hosts_wanted); do
    software_put "$INPUT/software/certs.d/$file" "$CONTAINERD_CERTS/$file" "$(containerd_hosts_mode "$file")"
  done
  for file in $(containerd_hosts_stale); do
    software_keep "$CONTAINERD_CERTS/$file"
    rm -f "$CONTAINERD_CERTS/$file"
    # Even an empty registry folder overrides the default configuration for all registries.
    rmdir "$CONTAINERD_CERTS/${file%/*}" 2>/dev/null || true
  done
  containerd_hosts_wanted >"$INPUT/mirrors"
  software_put "$INPUT/mirrors" "$CONTAINERD_MIRRORS" 0644
  if [ -f "$INPUT/software/proxy.conf" ]; then
    software_put "$INPUT/software/proxy.conf" "$CONTAINERD_DROP_IN" 0644
  elif [ -f "$CONTAINERD_DROP_IN" ]; then
    software_keep "$CONTAINERD_DROP_IN"
    rm -f "$CONTAINERD_DROP_IN"
  fi
}

# containerd_hosts_wanted: prints the configured registry files, CA files first.
containerd_hosts_wanted() {
  [ ! -d "$INPUT/software/certs.d" ] || (cd "$INPUT/software/certs.d" && find . -type f -printf '%P\n') | sort -t / -k 2
}

# containerd_hosts_mode FILE: prints the file mode. Only root may read a file that contains credentials.
containerd_hosts_mode() {
  if grep -q '^ *Authorization = ' "$INPUT/software/certs.d/$1"; then echo 0600; else echo 0644; fi
}

# containerd_hosts_stale: prints the registry files that kubeadm-ha wrote and that are no longer configured, CA files
# last. kubeadm-ha 0.1 listed only the registry name, so a line without a slash means that registry's hosts.toml.
containerd_hosts_stale() {
  local file
  [ -f "$CONTAINERD_MIRRORS" ] || return 0
  while read -r file; do
    [[ $file == */* ]] || file+=/hosts.toml
    [ -f "$INPUT/software/certs.d/$file" ] || echo "$file"
  done < <(sort -t / -r -k 2 "$CONTAINERD_MIRRORS")
}

# containerd_hosts_differ: succeeds if the registry files on the machine differ from the configuration.
containerd_hosts_differ() {
  local file
  for file in $(containerd_hosts_wanted); do
    is_in_place "$INPUT/software/certs.d/$file" "$CONTAINERD_CERTS/$file" "$(containerd_hosts_mode "$file")" || return 0
  done
  [ -n "$(containerd_hosts_stale)" ]
}

# containerd_runs_with FINGERPRINT: succeeds if containerd is running and was started with the binaries and
# configuration that have this hash. Checking the installed files is not enough, because an interrupted run may have
# changed them without a restart.
containerd_runs_with() {
  systemctl is-active --quiet containerd && [ "$(cat "$CONTAINERD_STARTED" 2>/dev/null)" = "$1" ]
}

# containerd_start FINGERPRINT: restarts containerd and the kubelet, and saves FINGERPRINT, the hash of their binaries
# and configuration. Pods keep running.
containerd_start() {
  begin "starting containerd"
  mkdir -p "$MANIFESTS"
  containerd_restart
  CAUSE="cause_in containerd" poll 60 "containerd to respond" containerd_answers
  mkdir -p "$STATE"
  echo "$1" >"$CONTAINERD_STARTED"
}

containerd_restart() {
  # Start the services at every boot. `systemctl enable` also makes systemd reload changed units.
  systemctl enable --quiet containerd kubelet
  systemctl restart containerd
  # Resets the kubelet's restart counter. This fails harmlessly if systemd has not loaded the unit.
  systemctl reset-failed kubelet 2>/dev/null || true
  systemctl try-restart kubelet
}

# containerd_check: fails if a preinstalled containerd does not provide the CRI. Docker's package disables the CRI
# plugin by default.
containerd_check() {
  containerd_answers >/dev/null 2>&1 ||
    fail "containerd does not respond on $(hostname)" "" "run 'systemctl enable --now containerd' on that machine"
  ctr --connect-timeout 2s plugins ls | grep -E '^io\.containerd\.grpc\.v1 +cri .* ok *$' >/dev/null ||
    fail "containerd on $(hostname) cannot serve the kubelet: its cri plugin is disabled or has failed" "" \
      "remove cri from disabled_plugins in /etc/containerd/config.toml on that machine, then restart containerd"
}

containerd_version() {
  containerd --version | awk '{ sub(/^v/, "", $3); sub(/[^0-9.].*/, "", $3); print $3 }'
}

# containerd_warn_unsupported KUBERNETES_VERSION MODE: warns if the table "Kubernetes Support" in containerd's
# RELEASES.md does not list the installed version.
containerd_warn_unsupported() {
  local found oldest fix supported=(2.2.0)
  [ "${1%.*}" != 1.35 ] || supported=(1.7.28 2.1.5 2.2.0)
  found=$(containerd_version)
  is_older "$found" "${supported[-1]}" || return 0
  for oldest in "${supported[@]}"; do
    [ "${found%.*}" != "${oldest%.*}" ] || is_older "$found" "$oldest" || return 0
  done
  case $2 in
    packages) fix="Set install.containerd: docker and install.containerdVersion (docs/hosts.md)" ;;
    bundle) fix="Put a supported version into the bundle" ;;
    *) fix="Upgrade containerd on that machine" ;;
  esac
  warn "$(hostname) has containerd $found, which the containerd project does not support with Kubernetes ${1%.*}. \
Supported: ${supported[*]/%/+}. $fix."
}

containerd_answers() {
  ctr --connect-timeout 2s version
}
