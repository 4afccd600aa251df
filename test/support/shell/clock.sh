# shellcheck shell=bash
# A clock for scripts under test, which bash reads by BASH_ENV: no time passes but by `sleep`. So what a script counts
# and says is the same on a busy machine, and wherever the second hand is. A sleep takes its time all the same, for
# what goes on beside it; a test that wants none has a `sleep` of its own.
#   CLOCK   seconds that have passed already, default 0

# Once unset, it is a variable like others.
unset SECONDS
SECONDS=${CLOCK:-0} clock_tenths=0

sleep() {
  local fraction=0
  [[ $1 != *.* ]] || fraction=${1#*.}
  clock_tenths=$((clock_tenths + ${1%.*} * 10 + ${fraction:0:1}))
  SECONDS=$((SECONDS + clock_tenths / 10)) clock_tenths=$((clock_tenths % 10))
  command sleep "$1"
}
