#!/usr/bin/env bash
# Replaces the SSH host key from a VM's user data, which a metadata service may show to pods.
#
#   host-key.sh install|retire
#
#   install   verifies the first boot, and adds the Ed25519 key that all later logins verify. Input: key, key.pub.
#   retire    deletes the ECDSA key of the user data
#
# Guarantees: the keys have different types, so sshd serves both between the actions, and each action can be repeated.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load machines/vm/first-boot

KEY=/etc/ssh/ssh_host_ed25519_key
FIRST_KEY=/etc/ssh/ssh_host_ecdsa_key

action_install() {
  # Without its first key, this VM has been set up before.
  [ ! -e "$FIRST_KEY" ] || first_boot_verify
  [[ $(sshd -T) == *"hostkey $KEY"* ]] ||
    fail "sshd on $(hostname) does not use $KEY" "an image that allows Ed25519 host keys" \
      "remove the HostKey lines from the configuration of sshd"
  write_atomic "$INPUT/key" "$KEY" 0600
  write_atomic "$INPUT/key.pub" "$KEY.pub" 0644
}

action_retire() {
  rm -f "$FIRST_KEY"{,.pub}
}

main() {
  local unit
  "action_$1"
  sync -f /etc/ssh
  # If neither service runs, systemd starts a new sshd for every connection.
  for unit in ssh sshd; do
    systemctl is-active --quiet "$unit" || continue
    systemctl reload "$unit"
    return
  done
}

main "$@" </dev/null
