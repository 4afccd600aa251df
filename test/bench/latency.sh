#!/usr/bin/env bash
# Measures what the distance between Pulumi and the machines costs. Sourced after ways.sh, never run.
# shellcheck disable=SC2154  # here, files: set by ways.sh and by the script that sources it

ROUND_TRIP=80

# distant MILLISECONDS OPERATION COMMAND...: runs COMMAND with this round-trip time, and prints a row of the table.
distant() {
  local log=$LOGS/latency.log figures
  figures=$(cd "$ROOT" && STACK=bench-pulumi node -r ts-node/register/transpile-only "$here/distant.ts" "$1" "${@:3}" 2>"$log") ||
    die "'$2' failed with a round trip of $1 ms; last lines of $log: $(tail -n 15 "$log")"
  # shellcheck disable=SC2086  # one cell per figure
  latency_row "$2" "$1" $figures
}

latency_row() { printf '%-12s %14s %8s %16s %21s %18s\n' "$@"; }

# latency: creates a cluster, checks it and adds a worker, first without a delay and then with ROUND_TRIP.
latency() {
  local delay up=("$LAB/pulumi" up --yes --skip-preview --non-interactive)
  # shellcheck disable=SC2034  # read by machines_up
  local machines=("${machines[@]}" w-1)
  apt_install socat iproute2
  [[ -v engine ]] || setup
  node "$ROOT/tools/build/compile.js"
  latency_row operation 'round trip ms' s 'SSH connections' 'on the critical path' 'their round trips'
  for delay in 0 $ROUND_TRIP; do
    machines_up
    stack_up
    distant "$delay" creation "${up[@]}"
    distant "$delay" status "$LAB/kubeadm-ha" status
    cp "$files/stack-with-worker.yaml" "$STACK_FILE"
    distant "$delay" '+1 worker' "${up[@]}"
    remove
  done
}
