#!/usr/bin/env bash
# Prints the stacks that a change touches, as JSON: those whose file in stacks/ it changes, or all where it changes the
# program. Those of the lab belong to whoever runs them, and examples to nobody.
#
#   stacks.sh [COMMIT]     what was before the change; without it, all stacks
set -euo pipefail

# What no stack is made of.
ASIDE='^(\.ci|\.github|cli|docs|examples|lab|plugin|test|tools/reference)/|\.md$'
ASIDE+='|^(LICENSE|Makefile|biome\.json|stacks/schema\.json|vitest\.config\.mts)$'

# names: of the stacks whose files it reads, one a line.
names() {
  sed -n 's|^stacks/Pulumi\.\(.*\)\.yaml$|\1|p' | grep -vE '^lab(-|$)|\.example$' | sort || true
}

# concerns_all: whether of the files that it reads one is part of every stack. A file of machines that a stack's file
# names may be of any.
concerns_all() {
  grep -vE "$ASIDE|^stacks/Pulumi\.[^/]*\.yaml$" >/dev/null
}

main() {
  local all changed stacks
  all=$(git ls-files)
  stacks=$(names <<<"$all")
  if [ $# != 0 ]; then
    changed=$(git diff --name-only --no-renames "$1" --)
    { [ -n "$changed" ] && concerns_all <<<"$changed"; } || stacks=$(comm -12 <(names <<<"$changed") - <<<"$stacks")
  fi
  [ -z "$stacks" ] || stacks="\"${stacks//$'\n'/\",\"}\""
  echo "[$stacks]"
}

main "$@" </dev/null
