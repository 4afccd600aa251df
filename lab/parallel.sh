# shellcheck shell=bash
# Runs parts of the setup at the same time, so that downloads overlap with compilation. Sourced.

JOBS=()

# job_start COMMAND…: runs COMMAND in the background, and records its process ID.
job_start() {
  "$@" </dev/null &
  JOBS+=($!)
}

# jobs_await: waits for all jobs. Fails as soon as any job fails.
jobs_await() {
  local i
  while ((${#JOBS[@]})); do
    # `wait -n` misses a job that finished before the call, so the status is read by the job's process ID.
    for i in "${!JOBS[@]}"; do
      ! kill -0 "${JOBS[i]}" 2>/dev/null || continue
      wait "${JOBS[i]}" || return
      unset 'JOBS[i]'
      continue 2
    done
    wait -n || true
  done
}

# jobs_stop: stops the jobs that still run, with their child processes. Background jobs ignore Ctrl-C.
jobs_stop() {
  local job
  for job in "${JOBS[@]}"; do stop_tree "$job"; done
  wait
}

stop_tree() {
  local child
  # Suspend the process first, so that it cannot start a new child in the meantime.
  kill -STOP "$1" 2>/dev/null || return 0
  for child in $(pgrep -P "$1"); do stop_tree "$child"; done
  kill -TERM "$1" 2>/dev/null || true
  kill -CONT "$1" 2>/dev/null || true
}
