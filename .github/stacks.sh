#!/usr/bin/env bash
# Prints the stacks that a change affects, as a JSON array. A change to a stack configuration in stacks/ affects that
# stack. A change to the program affects all stacks. Lab stacks and example stacks are never printed.
#
#   stacks.sh [COMMIT]     COMMIT: the commit before the change. Without COMMIT, prints all stacks.
#   stacks.sh --only NAME  prints that stack, or fails if it has no configuration
set -euo pipefail

# Paths that do not affect any stack.
ASIDE='^(\.ci|\.github|cli|docs|examples|lab|plugin|test|tools/reference)/|\.md$'
ASIDE+='|^(LICENSE|Makefile|biome\.json|stacks/schema\.json|vitest\.config\.mts)$'

# names: reads paths from standard input, and prints the stack name of each stack configuration, one per line.
names() {
  sed -n 's|^stacks/Pulumi\.\(.*\)\.yaml$|\1|p' | grep -vE '^lab(-|$)|\.example$' | sort || true
}

# concerns_all: reads paths from standard input, and succeeds if any path affects all stacks. A machine list in stacks/
# counts as such a path, because any stack configuration may refer to it.
concerns_all() {
  grep -vE "$ASIDE|^stacks/Pulumi\.[^/]*\.yaml$" >/dev/null
}

main() {
  local all changed stacks
  all=$(git ls-files)
  stacks=$(names <<<"$all")
  if [ "${1:-}" = --only ]; then
    stacks=$(grep -xF -- "$2" <<<"$stacks") || { echo "$2 is not a stack that this repository deploys" >&2 && exit 1; }
  # After a first push or a force push, the commit is unknown, and any stack may have changed.
  elif [ $# != 0 ] && git cat-file -e "$1^{commit}" 2>/dev/null; then
    changed=$(git diff --name-only --no-renames "$1" --)
    { [ -n "$changed" ] && concerns_all <<<"$changed"; } || stacks=$(comm -12 <(names <<<"$changed") - <<<"$stacks")
  fi
  [ -z "$stacks" ] || stacks="\"${stacks//$'\n'/\",\"}\""
  echo "[$stacks]"
}

main "$@" </dev/null
