#!/usr/bin/env bash
# SSH connections from the computer that runs Pulumi to the machines. Sourced, never run.

# ssh_require: fails if ssh(1) cannot run on this computer. Otherwise every machine would appear to be unreachable.
ssh_require() {
  require_programs ssh
  id -un >/dev/null 2>&1 || fail "user ID $(id -u) has no user name on this computer, so ssh cannot run" \
    "an entry for this user ID in /etc/passwd" "add the entry, or run Pulumi as a different user"
  if ssh_uses_agent "$INPUT/ssh_config" "$INPUT"/*/ssh_config; then ssh_require_agent; fi
}

# ssh_uses_agent FILE…: succeeds if one of these ssh_config files has a login that needs the SSH agent.
ssh_uses_agent() {
  grep -qs 'IdentityAgent SSH_AUTH_SOCK' "$@"
}

# The Pulumi program checks the agent too, but `pulumi destroy` does not run the program.
ssh_require_agent() {
  local status=0
  require_programs ssh-add
  ssh-add -l >/dev/null 2>&1 || status=$?
  case $status in
    0) ;;
    1) ssh_fail_agent "the SSH agent has no keys" ;;
    *) ssh_fail_agent "no SSH agent listens at SSH_AUTH_SOCK" ;;
  esac
}

# ssh_fail_agent FOUND
ssh_fail_agent() {
  fail "$1" "an SSH agent with an authorized key, because the stack has no private key for this login" \
    "load the key into an SSH agent with 'ssh-add', then run the command again"
}

# ssh_limited SECONDS WORD…: runs ssh(1) with the ssh_config in the current directory, and stops it after SECONDS. The
# time limit needs timeout(1) or perl. Without them, the remote command still has its own time limit, and keepalives
# still detect a broken connection.
ssh_limited() {
  local limit=()
  ssh_open_keys || return 255
  if command -v timeout >/dev/null; then
    limit=(timeout -k 5 "$1")
  elif command -v perl >/dev/null; then
    # macOS has no timeout(1). Instead, perl sets an alarm and then execs ssh, and SIGALRM stops ssh at the limit.
    limit=(perl -e 'alarm shift; exec @ARGV or exit 127' "$1")
  fi
  shift
  ${limit[@]+"${limit[@]}"} ssh -F ssh_config "$@"
}

# The longest time, in seconds, that a connection attempt to an unreachable machine takes.
SSH_UNREACHABLE=25

# ssh_step SECONDS FILE COMMAND: like ssh_run, but fails the script if the key is rejected. Otherwise, a destroy with
# the wrong key would skip every machine as unreachable, and succeed.
ssh_step() {
  local status=0 reason
  ssh_run "$@" || status=$?
  if [ "$status" = 255 ] && reason=$(ssh_find_rejection); then ssh_fail_login "the SSH login was refused: $reason"; fi
  return "$status"
}

# ssh_run SECONDS FILE COMMAND [OPTION…]: runs COMMAND on the host `machine`, with FILE as standard input, and prints the
# output of the last attempt. It retries in two cases: the connection fails immediately, as when a busy sshd drops
# logins (MaxStartups); or an established connection breaks, which shows that the machine was running.
ssh_run() {
  local seconds=$1 file=$2 command=$3 begun lasted status tries=0
  shift 3
  ssh_open_keys || fail "the SSH key cannot be used: $(cat ssh.log)"
  while :; do
    begun=$SECONDS status=0
    : >ssh.log
    ssh_limited "$seconds" "$@" machine "$command" <"$file" 2>&1 >ssh.output | copy_lines ssh.errors >&2 || status=$?
    lasted=$((SECONDS - begun)) tries=$((tries + 1))
    # If ssh was stopped at the time limit, always report status 124, as GNU timeout(1) does. Other tools differ.
    case $status in 137 | 142 | 143 | 255) [ "$lasted" -lt "$seconds" ] || status=124 ;; esac
    if [ "$status" != 255 ] || ssh_find_rejection >/dev/null; then
      break
    elif [ "$lasted" -gt "$SSH_UNREACHABLE" ] && [ "$tries" = 1 ]; then
      say "the SSH connection was lost; retrying"
    elif [ "$lasted" -lt 2 ] && [ "$tries" -lt 3 ]; then
      sleep $((1 + RANDOM % 2))
    else
      break
    fi
  done
  cat ssh.output
  # Status 124 before the local time limit comes from timeout(1) on the machine. The machine is therefore reachable, so
  # report an ordinary failure.
  [ "$status" != 124 ] || [ "$lasted" -ge "$seconds" ] || status=1
  return "$status"
}

# ssh_find_rejection: prints the message with which the machine or its bastion has rejected the key in the last attempt.
# Fails if there is none.
ssh_find_rejection() {
  local line
  line=$(grep -hE 'Permission denied \(|Too many authentication failures' ssh.errors ssh.log) || return
  echo "${line%%[$'\r\n']*}"
}

# ssh_fail_login FOUND
ssh_fail_login() {
  if ssh_uses_agent ssh_config; then ssh_fail_agent "$1"; fi
  fail "$1" "a login that accepts the stack's SSH key" \
    "add the key to the user's authorized_keys, then run the command again. If a machine is lost, power it off"
}

# ssh_is_unreachable STATUS: succeeds if the exit status means that the machine is unreachable: ssh itself failed, or
# the local time limit was reached.
ssh_is_unreachable() {
  case $1 in 255 | 124 | 137) ;; *) return 1 ;; esac
}

# ssh_open_keys: decrypts each key in the current directory that has a passphrase file. This exposes nothing new: the
# directory already holds both files, and is deleted when the script exits. ssh(1) cannot ask for the passphrase,
# because BatchMode disables all prompts. Neither key nor passphrase is passed as an argument, which other users could
# see.
ssh_open_keys() {
  local passphrase key reason
  for passphrase in *.passphrase; do
    [ -e "$passphrase" ] || continue
    key=${passphrase%.passphrase}.key
    printf '#!/bin/sh\nexec cat "%s"\n' "$PWD/$passphrase" >askpass
    chmod 700 askpass
    if ! ./askpass >/dev/null 2>&1; then
      echo "cannot run the passphrase helper in $PWD; set TMPDIR to a directory that allows executables" >ssh.log
      return 1
    fi
    # OpenSSH before 8.4 uses SSH_ASKPASS only if DISPLAY is set.
    if ! SSH_ASKPASS=$PWD/askpass SSH_ASKPASS_REQUIRE=force DISPLAY=${DISPLAY:-:0} \
      ssh-keygen -q -p -N '' -f "$key" </dev/null >ssh.log 2>&1; then
      reason=$(tail -n 1 ssh.log)
      echo "the passphrase does not decrypt the private key: $reason" >ssh.log
      return 1
    fi
    # Delete the log too, or ssh-keygen's success message would be shown as the reason for a later failure.
    rm -f "$passphrase" askpass ssh.log
  done
}
