# shellcheck shell=bash
# A fake clock for scripts under test, loaded through BASH_ENV. Only `sleep` advances SECONDS, so the durations that a
# script counts and prints do not depend on machine load or on the start time. `sleep` still takes real time, so that
# background processes can run. To avoid the delay, a test provides its own `sleep`.
#   CLOCK   seconds that have already passed, default 0

# After `unset`, SECONDS is an ordinary variable.
unset SECONDS
SECONDS=${CLOCK:-0} clock_tenths=0

sleep() {
  local fraction=0
  [[ $1 != *.* ]] || fraction=${1#*.}
  clock_tenths=$((clock_tenths + ${1%.*} * 10 + ${fraction:0:1}))
  SECONDS=$((SECONDS + clock_tenths / 10)) clock_tenths=$((clock_tenths % 10))
  command sleep "$1"
}
