#!/usr/bin/env bash
# Tells an unreachable machine from an unreachable bastion, in a delete command. Sourced, never run.
load remote/listed remote/ssh

# bastion_require NAME STATUS: fails unless an update may treat the machine NAME as lost, after ssh has ended with STATUS.
# Pulumi can reach a cloud's API without the bastion, and would terminate a healthy machine without the quorum check.
# Uses the ssh_config in the current directory.
bastion_require() {
  local address reason="the connection through its bastion failed"
  address=$(sed -n '/^Host proxy$/,$s/^ *HostName //p' ssh_config)
  if [ -z "$address" ] || ! bastion_is_needed "$address"; then return; fi
  # A bastion may allow no commands, so only ssh's log shows a successful login. The first login is the bastion's.
  if ssh_limited "$SSH_UNREACHABLE" -v machine true </dev/null >bastion.log 2>&1; then
    [ "$2" = 255 ] || return 0
    reason="its SSH connection failed, but works now"
  elif grep -q 'Authenticated to' bastion.log && ! grep -q 'administratively prohibited' bastion.log; then
    return
  fi
  fail "cannot tell whether $1 is lost, because $reason; the removal has stopped" \
    "a bastion that accepts this computer's login and forwards connections" \
    "fix the access and run 'pulumi up' again. If the bastion is lost with its machines, add 'bastion ADDRESS' to giveUp"
}

# bastion_is_needed ADDRESS: succeeds in an update of a cluster, unless the user has given up the bastion.
bastion_is_needed() {
  local folder key
  while read -r folder; do
    grep -qsx 'needs bastions' "$folder/index" || continue
    # In `pulumi destroy --run-program`, the program has registered the resource that is being deleted.
    if [ -f "$INPUT/listed" ] && read -r key <"$INPUT/listed" && [ -e "$folder/$key" ]; then continue; fi
    grep -qxF "lost bastion $1" "$folder/index" || return 0
  done < <(listed_own_folders)
  return 1
}
