#!/usr/bin/env bash
# Runs the checks of check.sh in parallel, repeats those that fail, and reports them. Sourced, never run.
# lint: requires read_probes
load network/probe

# A directory with one file per check: NAME.passed or NAME.failed. A failed check's file has two lines: the problem and
# its likely cause.
RESULTS=$INPUT/results
# Seconds for which a failed check is repeated. Routes and Service rules reach a new node within seconds, but a node
# that has just failed stays Ready for 50 s.
PATIENCE=75
# Set when failed checks were only reported as a warning.
RESULTS_EXCUSED=""

# results_start NAME COMMAND…: runs a check in the background, unless it has already passed. At most eight run at once.
results_start() {
  local result=$RESULTS/$1
  [ ! -e "$result.passed" ] || return 0
  while [ "$(jobs -pr | wc -l)" -ge 8 ]; do wait -n || true; done
  # If a firewall blocks every kubelet, each check takes a minute. After eight, leave the rest for the next round.
  [ "$(grep -ls "no response within" "$RESULTS"/*.failed | wc -l)" -lt 8 ] || return 0
  { ! "${@:2}" >"$result.failed" || mv "$result.failed" "$result.passed"; } &
}

# results_await COMMAND…: repeats the checks that COMMAND starts, until all have passed or for PATIENCE seconds.
results_await() {
  local end=""
  mkdir -p "$RESULTS"
  while true; do
    "$@"
    wait
    results_have_failures || return 0
    end=${end:-$((SECONDS + PATIENCE))}
    [ "$SECONDS" -lt "$end" ] || return 0
    rm "$RESULTS"/*.failed
    sleep 1
    read_probes
  done
}

results_have_failures() {
  compgen -G "$RESULTS/*.failed" >/dev/null
}

# results_report [EXPECTED]: fails if a check has failed.
results_report() {
  local failed=("$RESULTS"/*.failed) problems
  results_have_failures || return 0
  problems=$(head -qn 1 "${failed[@]:0:3}" | paste -sd';' | sed 's/;a pod/; a pod/g')
  [ "${#failed[@]}" -le 3 ] || problems+="; $((${#failed[@]} - 3)) more checks failed"
  fail "$problems" "${1:-pods that reach each other and cluster DNS}" \
    "$(sed -n 2p "${failed[0]}"); then run 'pulumi up'"
}

# results_excuse SUBJECT EFFECT NAMESPACE [FILTER]: turns failed checks into a warning, if the user's policies in
# NAMESPACE can explain them.
results_excuse() {
  local policies
  policies=$(probe_other_policies "${@:3}")
  [ -n "$policies" ] || return 0
  warn "$1 was not verified: $(head -qn 1 "$RESULTS"/*.failed | sed -n 1p). These NetworkPolicies in $3 may $2: \
$policies"
  rm "$RESULTS"/*.failed
  # shellcheck disable=SC2034  # read by verify.sh
  RESULTS_EXCUSED=yes
}
