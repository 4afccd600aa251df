#!/usr/bin/env bash
# Previews a stack, and writes a readable plan of the changes.
#
#   preview.sh STACK DIRECTORY COMMAND…
#
# COMMAND: the command that runs the kubeadm-ha CLI.
# Environment: DRIFT=true adds --refresh, so that the providers read the current state of the resources.
# Always writes details.txt (Pulumi's diff), diagnostics.txt (errors and warnings) and plan.md to DIRECTORY. Prints the
# diff and the diagnostics.
# Fails if either of the two previews fails.
set -euo pipefail

# print_output FILE…: GitHub must not interpret a line of Pulumi's output as a workflow command.
print_output() {
  local token
  token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf '::stop-commands::%s\n%s\n::%s::\n' "$token" "$(cat "$@")" "$token"
}

# start_agent: a stack without a stored SSH key needs an agent that has a key. A preview logs in to no machine, so a
# temporary key is enough.
start_agent() {
  local key=$1/temporary-key
  ! ssh-add -l >/dev/null 2>&1 || return 0
  eval "$(ssh-agent -s)" >/dev/null
  trap 'ssh-agent -k >/dev/null' EXIT
  ssh-keygen -q -t ed25519 -N '' -f "$key"
  ssh-add -q "$key"
  rm "$key" "$key.pub"
}

main() {
  local stack=$1 directory=$2 status=0
  local preview=(pulumi preview --stack "$stack" --non-interactive --color never)
  shift 2
  mkdir -p "$directory"
  rm -f "$directory/plan.md"
  start_agent "$directory"
  [ "${DRIFT:-}" != true ] || preview+=(--refresh)
  "${preview[@]}" --diff >"$directory/details.txt" 2>"$directory/diagnostics.txt" || status=$?
  # A second run, because the plan takes its order from dependencies. Neither the event log of the first run nor the
  # streaming JSON format has them.
  env -u PULUMI_ENABLE_STREAMING_JSON_PREVIEW "${preview[@]}" --json --show-sames \
    >"$directory/preview.json" 2>"$directory/errors.txt" || {
      status=$?
      cat "$directory/errors.txt" >>"$directory/diagnostics.txt"
    }
  [ ! -s "$directory/preview.json" ] ||
    "$@" plan --output markdown "$directory/preview.json" >"$directory/plan.md" 2>>"$directory/diagnostics.txt" ||
    status=$?
  [ -s "$directory/plan.md" ] ||
    echo "**The preview failed before it produced a plan.**" >"$directory/plan.md"
  print_output "$directory/details.txt" "$directory/diagnostics.txt"
  return "$status"
}

main "$@" </dev/null
