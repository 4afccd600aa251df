#!/usr/bin/env bash
# Runs the command of `kubeadm-ha reboot --command`, so that package upgrades need no operator. Sourced, never run.
# Input: command; proxy.env, if a proxy is configured.
load shell/host/packages shell/host/apt shell/host/dnf

# The package managers are wrapped in exported functions, because /run may forbid executable files. Only they get the
# proxy: kubectl would send its requests through it, and kubeadm would copy it into the manifests.
# shellcheck disable=SC2030,SC2317,SC2329  # the user's command uses these functions and variables
command_run() {
  echo 'Dpkg::Options { "--force-confold"; };' >"$INPUT/apt.conf"
  (
    apt() { command_unlocked apt apt "$@"; }
    apt-get() { command_unlocked apt apt-get "$@"; }
    dnf() { command_unlocked dnf dnf "$@"; }
    yum() { command_unlocked dnf yum "$@"; }
    # The command may test which package manager exists.
    for program in apt apt-get dnf yum; do ! type -P "$program" >/dev/null || export -f "${program?}"; done
    export -f command_unlocked apt_lock_is_held dnf_lock_is_held proxied
    export APT_CONFIG=$INPUT/apt.conf KUBEADM_HA_INPUT=$INPUT PACKAGES_PATIENCE
    logged reboot bash "$INPUT/command" 8>&- 9>&-
  )
}

# command_unlocked apt|dnf PROGRAM ARG…: retries PROGRAM while another process holds its lock. The user's whole command
# is never repeated, because it may not be idempotent.
# shellcheck disable=SC2031  # runs in the shell of the user's command
command_unlocked() {
  local INPUT=$KUBEADM_HA_INPUT errors=$KUBEADM_HA_INPUT/errors.$BASHPID status end=$((SECONDS + PACKAGES_PATIENCE))
  while :; do
    status=0
    proxied command "${@:2}" 2>"$errors" || status=$?
    cat "$errors" >&2
    [ "$status" != 0 ] && [ "$SECONDS" -lt "$end" ] && "$1_lock_is_held" "$status" "$errors" || return "$status"
    sleep 5
  done
}
