#!/usr/bin/env bash
# Which instance this machine is to the stack: the same host is another one by another address. Sourced, never run.
# Input: instance-id, that for which a step is run; none where it is for whatever machine this is.

INSTANCE=$STATE/instance

# Once it is made ready as that: who has it leave as another one goes by this.
instance_note() {
  mkdir -p "$STATE"
  write_atomic "$INPUT/instance-id" "$INSTANCE" 0644
}

# instance_refuse_other_name OWN NAME WHAT [RESET]: fails where the machine is WHAT by another name than the list has by
# now. OWN is empty where it is none. RESET is what one runs there if nobody has the list that it is in any more.
instance_refuse_other_name() {
  local otherwise=${4:+; if nobody has that list any more: \'$4\' there}
  [ -z "$1" ] || [ "$1" = "$2" ] || fail "$(hostname) is $3 as $1" "a machine that is not, to be $2" \
    "take $1 off the list and run 'pulumi up', which resets the machine; then add it as $2$otherwise"
}

# instance_refuse_other_role ROLE NOTE WHAT…: fails where a note of another role is there yet, which WHAT names. What
# ends that role would take this one apart.
instance_refuse_other_role() {
  local role=$1
  shift
  while [ $# != 0 ]; do
    [ ! -e "$STATE/$1" ] || fail "$(hostname) is $2 yet" "a machine that has no other role, to be $role" \
      "take it off the list that it is in and run 'pulumi up', which resets it; then add it as $role; if it is in \
none any more, and nothing of that runs there: rm $STATE/$1"
    shift 2
  done
}

# instance_has_another_role NOTE…: whether one of these notes, each of another role, is there by now; says so.
instance_has_another_role() {
  local note
  for note; do
    [ -f "$STATE/$note" ] || continue
    say "$(hostname) has another role now; it is left as it is"
    return
  done
  return 1
}

# Whether it is another one by now; says so.
instance_is_another() {
  [ -f "$INPUT/instance-id" ] && [ -f "$INSTANCE" ] && ! cmp -s "$INPUT/instance-id" "$INSTANCE" || return 1
  say "$(hostname) is known as $(cat "$INSTANCE") now; it is left as it is"
}
