#!/usr/bin/env bash
# Functions shared by the benchmarks. They create the machines, and then a cluster with either plain kubeadm or Pulumi.
# Sourced, never run. Sets the variables `engine` and `files`. The machines (label `bench`) and the stack bench-pulumi
# are removed on exit, even after a failure. The logs are in the lab's cache, in bench/.
# shellcheck disable=SC2154  # here: this file's directory, set by the script that sources it

# shellcheck source=lab/lib.sh
. "$here/../../lab/lib.sh"

PREFIX=10.89.60
LOGS=$CACHE/bench
STACK_FILE=$ROOT/stacks/Pulumi.bench-pulumi.yaml
machines=(lb-1 cp-1 cp-2 cp-3)

# bounded SECONDS COMMAND...: runs COMMAND with a timeout. Callers pass several times what a slow machine needs.
bounded() { timeout --kill-after=30 "$@"; }

fact() { node -p "require('$KUBEADM_HA_LAB').$1"; }

# Writes the SSH keys and the cluster configuration to $files. Also copies container.sh, which creates the machines.
prepare() {
  mkdir -p "$files/lab/machines" "$files/shell" "$files/input"
  cp "$LAB/machines/container.sh" "$files/lab/machines"
  cp "$ROOT"/components/shell/{load,cause}.sh "$files/shell"
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$files/client"
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$files/host"
  cp "$files/host" "$files/input/host_key"
  cp "$files/client.pub" "$files/input/authorized_keys"
  (cd "$ROOT" && node -r ts-node/register/transpile-only "$here/files.ts" "$files" "$PREFIX" "$KUBERNETES")
}

# Creates an empty stack in advance, because a user also has one before the first `pulumi up`.
stack_up() {
  cp "$files/stack.yaml" "$STACK_FILE"
  STACK=bench-pulumi bounded 120 "$LAB/pulumi" config >/dev/null 2>"$LOGS/stack.log" ||
    die "cannot create stack bench-pulumi; see $LOGS/stack.log"
}

machines_up() {
  local i image bundle pids=()
  image=$(fact image) bundle=$(fact bundle.path)
  export DEADLINE=180
  bounded 60 bash "$files/lab/machines/container.sh" network up "$engine" bench "$PREFIX.0/24"
  for i in "${!machines[@]}"; do
    bounded 180 bash "$files/lab/machines/container.sh" machine up "$engine" bench "${machines[i]}" "$PREFIX.1$i" "$image" \
      "$(dirname "$bundle")" >/dev/null &
    pids+=($!)
  done
  for i in "${pids[@]}"; do wait "$i" || die "a benchmark machine failed to start"; done
}

# Destroys the stack first, while its machines still exist, as a user would.
remove() {
  {
    STACK=bench-pulumi bounded 900 "$LAB/down"
    STACK=bench bounded 300 "$LAB/down" --lost
  } >"$LOGS/down.log" 2>&1 || say "cleanup is incomplete; last lines of $LOGS/down.log: $(tail -n 3 "$LOGS/down.log")"
  rm -f "$STACK_FILE"
}

by_hand() { bounded 1500 "$here/by-hand.sh" "$engine" bench "$files/hand" "$(basename "$(fact bundle.path)")"; }

by_pulumi() { STACK=bench-pulumi bounded 1500 "$LAB/pulumi" up --yes --skip-preview --non-interactive; }

# cluster_up METHOD: creates the machines and a cluster, with the METHOD `hand` or `pulumi`.
cluster_up() {
  machines_up
  [[ $1 != pulumi ]] || stack_up
  "by_$1" >"$LOGS/$1.log" 2>&1 || die "method '$1' failed: $(tail -n 15 "$LOGS/$1.log")"
}

load_environment() {
  local environment
  environment=$(STACK=bench-pulumi "$LAB/env")
  eval "$environment"
}

# begin CLEANUP: loads the lab's environment and creates $files. On exit, CLEANUP runs and $files is deleted.
begin() {
  umask 077
  export LC_ALL=C # numbers must use a decimal point
  mkdir -p "$LOGS"
  load_environment
  files=$(mktemp -d)
  # shellcheck disable=SC2064  # $1 must be expanded now
  trap "$1; "'rm -rf "$files"' EXIT
  trap 'exit 130' HUP INT TERM
}

# setup: call this first. It removes any stack left by a killed benchmark. Otherwise `pulumi up` would update that stack
# instead of creating a cluster.
setup() {
  begin remove
  engine=$(fact engine)
  remove
  prepare
}
