#!/usr/bin/env bash
# Loads shell libraries, and defines the helpers that all scripts on the machines use. Sourced, never run:
#
#   . "$(dirname "$0")/../shell/load.sh"
#   load LIBRARY…
#
# LIBRARY is a path below components/ without `.sh`, such as shell/etcd/lock. Each library loads its own dependencies.
# remote/sources.ts parses the `load` lines to find the files to upload with a script.
#
# A step is a script that Pulumi runs on a machine over SSH. It reads its input files from $INPUT, is idempotent, and
# exits with 0 only when its work is done. It writes progress and errors to standard error, as short lines without
# secrets. Standard output is stored in the Pulumi state. It contains only the lines that `report` prints, unless the
# script's header says otherwise.
#
# The function names in a library start with the first word of its file name, or with the name of its folder.
# shellcheck disable=SC2034  # the scripts that source this file use these variables

# The time limit for the whole script, in seconds.
DEADLINE=${DEADLINE:-900}
# The script starts with umask 077, but installed files must be readable by all users. Code that writes a secret must
# set a stricter mode itself.
umask 022
# Stops every `ctr` call from printing containerd's deprecation warnings, such as the warning about cgroup v1.
export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=1
# The directory on the machine into which the script, its libraries and its input files were unpacked.
SCRIPT_ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
INPUT=$SCRIPT_ROOT/input PKI=/etc/kubernetes/pki MANIFESTS=/etc/kubernetes/manifests
# The directory for state that must persist on this machine between script runs.
STATE=/var/lib/kubeadm-ha
LOGS=/var/log/kubeadm-ha
# A script exits with this status (EX_TEMPFAIL) if it cannot do its work on this machine. run-on-any.sh then runs the
# script on the next machine.
TRY_NEXT_MACHINE=75
# The names of the loaded libraries, each with a space before and after it.
loaded=" "
doing="starting"
# The output of the command that `poll` is retrying, from its last failure. Timeout errors show it.
seen=""
# The exit status of the command that the function `attempt` ran last.
attempted=0
# An optional command that `poll` runs while it waits. If the command succeeds, `poll` stops waiting and exits with
# status 1. Inside `attempt`, only the subshell exits.
abort_check=""
# The temporary directory that use_work creates.
WORK=""

trap 'say "error: the step timed out after $DEADLINE s while $doing${seen:+; last seen: $(last_seen 3)}"; exit 124' TERM

# load LIBRARY…: sources each library that is not loaded yet.
load() {
  local library
  for library; do
    case $loaded in *" $library "*) continue ;; esac
    loaded+="$library "
    # shellcheck source=/dev/null
    . "$SCRIPT_ROOT/$library.sh"
  done
}

load shell/cause

# say TEXT…: prints a progress line. A closed standard error is not a failure. The text may include output from other
# machines, so the control characters that could manipulate a terminal are removed.
say() {
  local text=$* controls=$'\e\b\r'
  printf '%s\n' "${text//[$controls]/}" >&2 || true
}

# begin TEXT…: like `say`, and also sets the activity that the timeout error names ("timed out … while TEXT").
begin() {
  doing="$*" seen=""
  say "$@"
}

# report TEXT…: prints a result with a timestamp on standard output, where remote/reports.ts reads it. `warn TEXT…`
# reports a warning in the same way.
report() {
  printf '[%s] %s\n' "$(date -u +%FT%TZ)" "${*//[[:cntrl:]]/ }" || true
}

warn() {
  report "warning: $*"
}

# fail FOUND [EXPECTED] [FIX]: prints what was found, what was expected and what to do, then exits with status 1.
fail() {
  say "error: $1"
  [ -z "${2:-}" ] || say "  expected: $2"
  [ -z "${3:-}" ] || say "  to do: $3"
  exit 1
}

# [CAUSE=COMMAND] poll LIMIT WHAT COMMAND…: retries COMMAND until it succeeds, for LIMIT seconds or until the step's
# deadline. WHAT completes the phrase "waiting for …". Prints WHAT and the last output of COMMAND after 10 s, then every
# 30 s, and in the error on timeout. At those times it also looks for the cause, and stops if that is permanent
# (cause.sh). Set CAUSE unless the output of COMMAND explains its failure.
#
# For work that grows with the data, set PROGRESS to a command from progress.sh. LIMIT then counts from the last time
# that its amount grew, and the amount is printed every 10 s.
poll() {
  local limit=$1 what=$2 begun=$SECONDS end now cause pause=0.1 tell=$((SECONDS + 10)) amount best=0
  shift 2
  doing="waiting for $what" seen=""
  end=$((SECONDS + limit))
  [ "$end" -le "$DEADLINE" ] || end=$DEADLINE
  until now=$("$@" 2>&1); do
    seen=$now
    if [ "$SECONDS" -ge "$end" ] || [ "$SECONDS" -ge "$tell" ]; then
      amount=$(${PROGRESS:-true} 2>/dev/null) || true
      if [[ $amount =~ ^[0-9]+ ]] && ((BASH_REMATCH[0] > best && SECONDS < DEADLINE)); then
        best=${BASH_REMATCH[0]} end=$((SECONDS + limit)) tell=$((SECONDS + 10))
        say "waiting for $what: $amount"
        continue
      fi
      cause=$(cause_find "$seen") ||
        fail "stopped waiting for $what, because the error is permanent${seen:+; last seen: $(last_seen 3)}$cause"
      [ "$SECONDS" -lt "$end" ] ||
        fail "waited $((SECONDS - begun)) s for $what${amount:+; stalled at $amount}\
${seen:+; last seen: $(last_seen 3)}$cause"
      [ -z "$abort_check" ] || ! "$abort_check" || exit 1
      say "still waiting for $what${seen:+; last seen: $(last_seen 1)}$cause"
      tell=$((SECONDS + 30))
    fi
    sleep "$pause"
    pause=${PAUSE:-0.5}
  done
  seen=""
}

# is_orphaned: succeeds if the script that started this background process has exited. Set `abort_check` to this
# function to stop `poll` in that case.
is_orphaned() {
  ! kill -0 $$ 2>/dev/null
}

# last_seen LINES: prints the last LINES lines of output from the command that `poll` is retrying.
last_seen() {
  tail -n "$1" <<<"$seen" | cut -c1-300
}

# logged NAME COMMAND…: runs COMMAND and appends its output to /var/log/kubeadm-ha/NAME.log, which only root can read.
# Prints the end of the log if COMMAND fails. Returns the exit status of COMMAND.
logged() {
  local log=$LOGS/$1.log status=0
  shift
  (umask 077 && { [ -d "$LOGS" ] || mkdir -p "$LOGS"; } && TZ=UTC printf '\n== %(%FT%TZ)T %s\n' -1 "$1 ${2:-}" >>"$log")
  "$@" >>"$log" 2>&1 </dev/null || status=$?
  if [ "$status" != 0 ]; then
    say "$1 ${2:-} exited with status $status; last lines of $log:"
    say "$(tail -n 15 "$log" | cut -c1-400 | sed 's/^/  | /')"
  fi
  return "$status"
}

# attempt COMMAND…: runs COMMAND in a subshell until its first failure, and stores the exit status in `attempted`. Never
# call it in a condition (`if`, `&&`, `||`), because bash ignores `set -e` there.
attempt() {
  set +e
  (set -e && "$@")
  attempted=$?
  set -e
}

# attempt_logged FILE COMMAND…: like `attempt`, but writes the output to both FILE and standard error.
attempt_logged() {
  set +e
  (set -e && "${@:2}") 2>&1 | copy_lines "$1" >&2
  attempted=${PIPESTATUS[0]}
  set -e
}

# copy_lines FILE: copies each line of standard input to FILE and to standard output. If one of them cannot be written,
# it continues with the other. It replaces tee, which exits after its first short read in Rust coreutils 0.8.0.
copy_lines() (
  trap '' PIPE
  true >"$1" || true
  while IFS= read -r line || [ -n "$line" ]; do
    printf '%s\n' "$line" 2>/dev/null >>"$1" || true
    printf '%s\n' "$line" 2>/dev/null || true
  done
)

# copy_file SOURCE TARGET: copies a file with its owner and mode, or a symlink as a symlink. If the cp of Rust coreutils
# 0.8.0 copies a symlink, it changes the mode of the link's target, such as /dev/null for a masked unit.
copy_file() {
  if [ -L "$1" ]; then ln -sfn -- "$(readlink "$1")" "$2"; else cp -a "$1" "$2"; fi
}

# save_original PATH: call this before the first change to PATH, so that resetting the machine can restore the file
# (original-files.sh). Copies the file to the same path under $STATE/before. If PATH does not exist, creates the empty
# file PATH.absent there instead, and does the same for each missing parent directory. Skips paths that a reset always
# deletes. This function runs hundreds of times, so it starts a process only if there is something new to save.
save_original() {
  local kept=$STATE/before$1 directory=${1%/*}
  [ -d "$STATE/before" ] || init_originals
  case $1 in [!/]* | "$STATE"/* | "$INPUT"/* | /etc/kubernetes/* | /var/lib/kubelet/* | /run/*) return 0 ;; esac
  if [ -e "$kept" ] || [ -L "$kept" ] || [ -e "$kept.absent" ]; then return 0; fi
  if [ -e "$1" ] || [ -L "$1" ]; then
    # An earlier version of kubeadm-ha may have written this file, so it may not be the original.
    [ ! -e "$STATE/before-unknown" ] || return 0
    # Sync before the rename, so that a crash cannot leave an empty file that looks like the original.
    mkdir -p "${kept%/*}" && copy_file "$1" "$kept.new" && sync -f "$STATE" && mv -f "$kept.new" "$kept"
  else
    { [ -d "${kept%/*}" ] || mkdir -p "${kept%/*}"; } && save_missing "$directory" && : >"$kept.absent"
  fi || fail "cannot save the original state of $1 on $(hostname)" "" \
    "check with df whether the file system of $STATE is full; $1 was not changed"
}

# save_missing DIRECTORY: if DIRECTORY does not exist, creates the empty file $STATE/before/DIRECTORY.absent, so that
# resetting the machine deletes the directory. Does the same for each missing parent directory.
save_missing() {
  local directory=$1
  while [ -n "$directory" ] && [ ! -e "$directory" ]; do
    : >"$STATE/before$directory.absent" || return 1
    directory=${directory%/*}
  done
}

# Creates $STATE/before, the directory for copies of the machine's original files. Earlier versions of kubeadm-ha saved
# no copies. If such a version set up this machine, the file $STATE/before-unknown records that the originals are
# unknown.
init_originals() {
  mkdir -p "$STATE"
  if [ -e /etc/sysctl.d/90-kubeadm-ha.conf ] || [ -e "$STATE/etcd" ] || [ -e "$STATE/load-balancer" ]; then
    # If $STATE/before exists by now, a concurrent script of the current version created the files checked above.
    [ -d "$STATE/before" ] || : >"$STATE/before-unknown"
  fi
  (umask 077 && mkdir -p "$STATE/before") ||
    fail "cannot write to $STATE on $(hostname)" "" \
      "check with df and mount whether the file system is full or read-only"
}

# write_atomic SOURCE TARGET MODE: replaces TARGET atomically. The file has MODE from the start. The temporary file is
# hidden, because the kubelet reads every file in the manifests directory except hidden files.
write_atomic() {
  local directory new
  save_original "$2"
  directory=${2%/*}
  new=$directory/.${2##*/}.new
  # Check each command explicitly: callers use this function in conditions, where bash ignores `set -e`.
  { { [ -d "$directory" ] || mkdir -p "$directory"; } && install -m "$3" "$1" "$new" && mv -f "$new" "$2"; } || {
    # Delete the partial file, because the disk may be full and a rollback needs free space.
    rm -f "$new"
    fail "cannot write $2 on $(hostname)" "" "check with df and mount whether the file system is full or read-only"
  }
}

# is_in_place SOURCE TARGET MODE: succeeds if TARGET has the content of SOURCE and the mode MODE.
is_in_place() {
  [ -f "$2" ] && cmp -s "$1" "$2" && [ "$(stat -c %a "$2")" = "${3#0}" ]
}

# write_if_changed SOURCE TARGET [MODE]: calls write_atomic if the content or the mode differs. Returns 0 if it wrote
# the file, and 1 if the file was already up to date.
write_if_changed() {
  ! is_in_place "$1" "$2" "${3:-0644}" || return 1
  write_atomic "$1" "$2" "${3:-0644}"
}

# install_script SCRIPT DIRECTORY: copies the running script, given as for `load`, and its libraries to DIRECTORY.
install_script() {
  local file
  for file in $loaded shell/load "$1"; do write_if_changed "$SCRIPT_ROOT/$file.sh" "$2/$file.sh" || true; done
}

# install_library LIBRARY DIRECTORY: like install_script, but copies only LIBRARY and the libraries that it loads.
install_library() {
  (loaded=" " && load shell/cause "$1" && install_script "$@")
}

# read_x509 ARGUMENT…: runs `openssl x509`. OpenSSL 3.0 would first parse all of the system's CAs, although it does not
# use them here. That takes nine tenths of its time.
read_x509() {
  SSL_CERT_FILE=/dev/null openssl x509 "$@"
}

# url_host ADDRESS: prints the address for use in a URL, with brackets around an IPv6 address.
url_host() {
  case $1 in *:*) echo "[$1]" ;; *) echo "$1" ;; esac
}

# proxied COMMAND…: runs COMMAND with the configured proxies. Use it only for downloads and uploads. kubeadm copies
# proxy variables from its environment into the manifests, and API clients would send their requests through the proxy.
proxied() {
  (
    # shellcheck source=/dev/null
    [ ! -f "$INPUT/proxy.env" ] || . "$INPUT/proxy.env"
    "$@"
  )
}

# use_work: creates the temporary directory $WORK, which is removed when the script exits. It is in /var/tmp because
# many systems keep /tmp in memory, which is too small for large files.
use_work() {
  [ -z "$WORK" ] || return 0
  WORK=$(mktemp -d -p /var/tmp)
  # shellcheck disable=SC2064  # expand the directory name now
  trap "rm -rf '$WORK'" EXIT
}

# is_older A B: succeeds if version A is older than version B.
is_older() {
  [ "$1" != "$2" ] && [ "$(printf '%s\n' "$1" "$2" | sort -V | head -n 1)" = "$1" ]
}

# difference A B: prints the lines of file A that are not in file B, separated by commas. Both files must be sorted.
difference() {
  comm -23 "$1" "$2" | paste -sd, | sed 's/,/, /g'
}

# [FIX=TEXT] require_programs PROGRAM…: fails with a list of all missing binaries. FIX is the advice in the error.
require_programs() {
  local program missing=""
  for program; do
    command -v "$program" >/dev/null || missing+=" $program"
  done
  [ -z "$missing" ] || fail "not installed on $(hostname):$missing" "all of: $*" "${FIX:-}"
}
