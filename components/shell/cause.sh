#!/usr/bin/env bash
# Explains why a wait does not finish, for `poll`. Sourced, never run.
#
# $CAUSE is a command with arguments, such as `cause_in kubelet`. It prints the cause, and returns CAUSE_PERMANENT if
# waiting cannot help.

CAUSE_PERMANENT=78
# Errors of any command that a retry cannot fix: a missing binary, and an object that the API server finds invalid.
CAUSE_FINAL_ERRORS=': command not found|" is invalid: '

# cause_find OUTPUT: prints "; " and the result of $CAUSE, if there is a result. Fails if the cause is permanent, or if
# OUTPUT of the retried command has a permanent error.
cause_find() {
  local text status=0
  text=$(${CAUSE:-true} 2>/dev/null </dev/null) || status=$?
  [ -z "$text" ] || echo "; ${text:0:500}"
  [ "$status" != "$CAUSE_PERMANENT" ] && [[ ! $1 =~ $CAUSE_FINAL_ERRORS ]]
}

# cause_in NAME: prints the last error of a static pod or a systemd service on this machine. The cause is permanent if
# systemd has stopped restarting the service.
cause_in() {
  local log
  if [ ! -f "$MANIFESTS/$1.yaml" ]; then
    journalctl --quiet --boot --output=cat --lines=100 "_SYSTEMD_UNIT=$1.service" | cause_last_error "$1"
    ! systemctl is-failed --quiet "$1" || return "$CAUSE_PERMANENT"
    return 0
  fi
  log=$(cause_pod_log "$1")
  # If the pod has not started with this manifest, the kubelet has the reason, such as a missing image.
  if [ "$log" -nt "$MANIFESTS/$1.yaml" ]; then
    cause_in_log "$1" "$log"
  else
    cause_in kubelet
  fi
}

# cause_pod_log NAME [PATTERN]: prints the path of the newest log of a pod in kube-system, if there is one. PATTERN
# matches the file name (default: *.log). The symlinks lead to the logs in a current or former custom podLogsDir.
# shellcheck disable=SC2012,SC2206  # the kubelet creates these names, and PATTERN is a glob
cause_pod_log() {
  local link target pattern=${2:-*.log}
  local files=(/var/log/pods/kube-system_"$1"-*/"$1"/$pattern)
  for link in /var/log/containers/"$1"-*_kube-system_*.log; do
    target=$(readlink "$link") || continue
    [[ $target != */"$1"/+([0-9]).log ]] || files+=("${target%/*}"/$pattern)
  done
  ls -t "${files[@]}" 2>/dev/null | sed -n 1p || true
}

# cause_in_log NAME FILE: prints the last error in a container's log.
cause_in_log() {
  tail -n 100 "$2" | cut -d' ' -f4- | cause_last_error "$1"
}

# cause_last_error NAME: prints the last error in the log on standard input, or else the last line. It skips
# the lines of a Go stack trace.
cause_last_error() {
  awk -v name="$1" '/^[^ ]+\(.*\)$|^[ \t]*[^ ]+\.go:[0-9]+( \+0x.*)?$/ { next }
    NF { last = $0 } /^[EF][0-9]+ / || tolower($0) ~ /error|fatal|fail|panic|alert|emerg/ { error = $0 }
    END { if (last != "") print name " logged: " (error != "" ? error : last) }'
}
