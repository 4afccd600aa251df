#!/usr/bin/env bash
# Runs and measures work that grows with the cluster's data. Such work has no fixed time limit, and fails only if it
# stalls. Sourced, never run.
# lint: requires begun  # a local variable of `poll`

# Seconds without progress after which work counts as stalled.
PROGRESS_PATIENCE=300

# PROGRESS=MEASURE progress_run WHAT LOG COMMAND…: runs COMMAND with its standard error in the file LOG, and returns
# its exit status. Exits if it stalls. WHAT completes the phrase "waiting for …". MEASURE is a function below.
progress_run() {
  local pid
  "${@:3}" 2>"$2" &
  pid=$!
  (CAUSE="tail -n 1 $2" PAUSE=0.2 poll "$PROGRESS_PATIENCE" "$1" progress_has_ended "$pid") ||
    { progress_kill "$pid" && exit 1; }
  wait "$pid"
}

progress_has_ended() {
  ! kill -0 "$1" 2>/dev/null
}

# progress_kill PID: terminates a process and its descendants.
progress_kill() {
  local child children
  children=$(grep -lsx "PPid:.$1" /proc/[0-9]*/status | cut -d/ -f3) || true
  kill "$1" 2>/dev/null || true
  for child in $children; do progress_kill "$child"; done
}

# progress_written PATH [BYTES]: prints the size of a file or directory that is expected to grow to BYTES.
progress_written() {
  local size
  read -r size _ < <(du --summarize --bytes "$1")
  echo "$((size >> 20))${2:+ of $((${2:-0} >> 20))} MiB"
}

# progress_loaded PROCESS: prints the memory of a process that is loading the database. The amount is rounded down, so
# that the slow growth of an idle process does not count as progress.
progress_loaded() {
  awk -v name="$1" '$1 == "Name:" { on = $2 == name } on && $1 == "VmHWM:" && $2 > most { most = $2 }
    END { if (most >= 262144) print int(most / 65536) * 64 " MiB loaded" }' < <(cat /proc/[0-9]*/status)
}

# For work that cannot be measured, or that detects a stall itself. Only the step's deadline then limits it.
# shellcheck disable=SC2154  # `poll` sets `begun`
progress_elapsed() {
  echo "$((SECONDS - begun)) s"
}
