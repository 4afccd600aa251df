#!/usr/bin/env bash
# Prints the stacks that a change affects, as a JSON array. A change to a stack configuration affects that stack. A
# change to the program affects all stacks. Examples are never printed. Fails if the project has no stack.
# Run it in the root of the repository, which must have the Pulumi project.
#
#   stacks.sh [COMMIT]     COMMIT: the commit before the change. Without COMMIT, prints all stacks.
#   stacks.sh --only NAME  prints that stack, or fails if it has no configuration
#   stacks.sh --file NAME  prints the path of that stack's configuration
set -euo pipefail

# Paths that do not affect any stack.
ASIDE='^(\.github|docs)/|\.md$|^LICENSE$'
# Names that are not deployed. Pulumi.<stack>.deploy.yaml holds the settings of Pulumi Deployments.
IGNORED='(^|\.)example$|\.deploy$'

# is_clone: succeeds in a clone of kubeadm-ha. In any other project, cli/ may be part of the program, and `lab` may be a
# real stack.
is_clone() { [ -f tools/build/start.js ] && [ -f stacks/Pulumi.lab.yaml ]; }

if is_clone; then
  ASIDE+='|^(\.ci|cli|examples|lab|plugin|test|tools/reference)/'
  ASIDE+='|^(Makefile|biome\.json|stacks/schema\.json|vitest\.config\.mts)$'
  IGNORED+='|^lab(-|$)'
fi

fail() {
  echo "::error::$*" >&2
  exit 1
}

# find_project: sets PREFIX and SUFFIX, which surround the stack's name in the path of its configuration.
find_project() {
  local project directory
  for project in Pulumi.yaml Pulumi.yml ""; do [ ! -f "$project" ] || break; done
  [ -n "$project" ] || fail "No stack was found, because the root of the repository has no Pulumi.yaml."
  # No YAML parser is installed yet. Remove a comment, trailing space and quotes.
  directory=$(sed -n 's/^stackConfigDir *: *//p' "$project" | sed -E "s/(^| )#.*//; s/\s+$//; s/^[\"']|[\"']$//g")
  PREFIX=$(realpath --canonicalize-missing --no-symlinks --relative-to=. "${directory:-.}/Pulumi.")
  SUFFIX=${project#Pulumi}
}

# read_name PATH: sets NAME to the stack's name, or fails if PATH is not a stack configuration.
read_name() {
  NAME=${1#"$PREFIX"}
  NAME=${NAME%"$SUFFIX"}
  [[ $1 == "$PREFIX$NAME$SUFFIX" && $NAME =~ ^[[:alnum:]_.-]+$ ]]
}

# list_names: reads paths from standard input, and prints the name of each stack that is deployed, one per line.
list_names() {
  local path
  while IFS= read -r path; do
    if read_name "$path" && ! [[ $NAME =~ $IGNORED ]]; then echo "$NAME"; fi
  done | sort
}

# affects_all: reads paths from standard input, and succeeds if any path affects all stacks. A machine list counts as
# such a path, because any stack configuration may refer to it.
affects_all() {
  local path
  while IFS= read -r path; do
    [[ -z $path || $path =~ $ASIDE ]] || read_name "$path" || return 0
  done
  return 1
}

report_no_stack() {
  local message="No stack was found. Commit the configuration of each stack as $PREFIX<stack>$SUFFIX."
  # kubeadm-ha's own repository has only the lab's stacks and examples, and its checks must pass.
  is_clone || fail "$message"
  echo "::warning::$message The lab's stacks are not deployed." >&2
}

main() {
  local git=(git -c core.quotePath=false) changed stacks
  find_project
  if [ "${1:-}" = --file ]; then
    echo "$PREFIX$2$SUFFIX"
    return
  fi
  stacks=$("${git[@]}" ls-files | list_names)
  [ -n "$stacks" ] || report_no_stack
  if [ "${1:-}" = --only ]; then
    grep -qxF -- "$2" <<<"$stacks" || fail "$2 is not a stack that this repository deploys. Found: ${stacks//$'\n'/, }"
    stacks=$2
  # After a first push or a force push, the commit is unknown, and any stack may have changed.
  elif [ $# != 0 ] && git cat-file -e "$1^{commit}" 2>/dev/null; then
    changed=$("${git[@]}" diff --name-only --no-renames "$1" --)
    affects_all <<<"$changed" || stacks=$(comm -12 <(list_names <<<"$changed") - <<<"$stacks")
  fi
  [ -z "$stacks" ] || stacks="\"${stacks//$'\n'/\",\"}\""
  echo "[$stacks]"
}

main "$@" </dev/null
