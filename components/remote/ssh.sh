#!/usr/bin/env bash
# Connections to machines from where Pulumi runs. Sourced, never run.

# ssh_require: fails where ssh(1) cannot work here, for then every machine would pass for one that is away.
ssh_require() {
  require_programs ssh
  id -un >/dev/null 2>&1 || fail "user $(id -u) has no name on this machine, and ssh(1) refuses to run" \
    "a line for it in /etc/passwd" "add one, or run Pulumi as another user"
}

# ssh_limited SECONDS WORD…: ssh(1) with the ssh_config of this directory, ended after so long where there is a
# timeout(1). What runs at the other end has a limit of its own, and a connection that is dead is noticed.
ssh_limited() {
  local limit=()
  ssh_open_keys || return 255
  if command -v timeout >/dev/null; then
    limit=(timeout -k 5 "$1")
  elif command -v perl >/dev/null; then
    # A Mac. An alarm outlives exec.
    limit=(perl -e 'alarm shift; exec @ARGV or exit 127' "$1")
  fi
  shift
  ${limit[@]+"${limit[@]}"} ssh -F ssh_config "$@"
}

# Seconds after which a machine that is away is known as such, at the latest.
SSH_UNREACHABLE=25

# ssh_step SECONDS FILE COMMAND: has `machine` run COMMAND, which reads FILE. A busy sshd drops some of the logins that
# begin at once (MaxStartups), and a machine whose connection breaks when it had lasted is alive: both are tried again.
ssh_step() {
  local begun lasted status tries=0
  ssh_open_keys || fail "the SSH key cannot be used: $(cat ssh.log)"
  while :; do
    begun=$SECONDS status=0
    ssh_limited "$1" machine "$3" <"$2" || status=$?
    lasted=$((SECONDS - begun)) tries=$((tries + 1))
    # Ended here, at its limit: timeout(1) of GNU alone says so by 124.
    case $status in 142 | 143 | 255) [ "$lasted" -lt "$1" ] || status=124 ;; esac
    if [ "$status" = 255 ] && [ "$lasted" -gt "$SSH_UNREACHABLE" ] && [ "$tries" = 1 ]; then
      say "the connection broke; trying again"
    elif [ "$status" = 255 ] && [ "$lasted" -lt 2 ] && [ "$tries" -lt 3 ]; then
      sleep $((1 + RANDOM % 2))
    else
      break
    fi
  done
  # It is ended there before it is here: the machine answers.
  [ "$status" != 124 ] || [ "$lasted" -ge "$1" ] || status=1
  return "$status"
}

# ssh_is_unreachable STATUS: whether that of a connection says that the machine cannot be reached, or is not there any
# more: ssh's own failure, or the limit.
ssh_is_unreachable() {
  case $1 in 255 | 124 | 137) ;; *) return 1 ;; esac
}

# ssh_open_keys: takes the passphrase off each key of this directory that has one beside it. The directory goes with the
# step, and has held both. ssh(1) would ask for it only if it could ask other questions, too. Neither is in an argument:
# others on this machine see those.
ssh_open_keys() {
  local passphrase key reason
  for passphrase in *.passphrase; do
    [ -e "$passphrase" ] || continue
    key=${passphrase%.passphrase}.key
    printf '#!/bin/sh\nexec cat "%s"\n' "$PWD/$passphrase" >askpass
    chmod 700 askpass
    if ! ./askpass >/dev/null 2>&1; then
      echo "no program can be run in $PWD, which the passphrase is asked by; set TMPDIR to where it can" >ssh.log
      return 1
    fi
    # An OpenSSH before 8.4 asks that program only where there is a display.
    if ! SSH_ASKPASS=$PWD/askpass SSH_ASKPASS_REQUIRE=force DISPLAY=${DISPLAY:-:0} \
      ssh-keygen -q -p -N '' -f "$key" </dev/null >ssh.log 2>&1; then
      reason=$(tail -n 1 ssh.log)
      echo "the passphrase does not open the key: $reason" >ssh.log
      return 1
    fi
    # What ssh-keygen says of its success is no reason for what fails later.
    rm -f "$passphrase" askpass ssh.log
  done
}
