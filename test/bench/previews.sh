#!/usr/bin/env bash
# Measures previews: the CPU time of all processes, the wall-clock time and the program's peak memory. Sourced after
# ways.sh, never run. All temporary files, including a separate Pulumi backend, are in $files.
# shellcheck disable=SC2154  # here, files: set by ways.sh and by the script that sources it

PAIRS=5 FIRST=3

# pulumi_here ARGUMENT...: runs Pulumi in the foreground process group, so that Ctrl-C also stops it. Pulumi's temporary
# files are deleted together with $files.
pulumi_here() { TMPDIR=$files timeout --foreground --kill-after=30 1800 pulumi "$@" --non-interactive; }

# pulumi_temporary ARGUMENT...: runs Pulumi with a temporary backend.
pulumi_temporary() { PULUMI_BACKEND_URL=file://$files/state pulumi_here "$@"; }

# timed COMMAND...: runs the command. Prints its CPU seconds, including child processes, and its wall-clock seconds.
timed() {
  local log=$LOGS/preview.log TIMEFORMAT='%U %S %R'
  { time "$@" >"$log" 2>&1; } 2>"$files/time" ||
    die "a preview failed; last lines of $log: $(tail -n 15 "$log")"
  awk '{ print $1 + $2, $3 }' "$files/time"
}

# script FILE ARGUMENT...: runs a TypeScript file from this directory.
script() { (cd "$ROOT" && TMPDIR=$files node -r ts-node/register/transpile-only "$here/$1" "${@:2}"); }

# temporary_stack_init PROJECT STACK: creates a stack in the temporary backend. PROJECT is the project's directory.
temporary_stack_init() {
  mkdir -p "$files/state"
  pulumi_temporary stack init --cwd "$1" --no-select "$2" >"$LOGS/stack.log" 2>&1 ||
    die "cannot create stack $2; see $LOGS/stack.log"
}

# Creates a project like `pulumi new typescript` does. It has only the SDK and the compiler, so it needs no provider.
empty_up() {
  local project=$files/empty module
  mkdir -p "$project/node_modules/"{@pulumi,@types}
  for module in @pulumi/pulumi @types/node typescript; do
    ln -s "$ROOT/node_modules/$module" "$project/node_modules/$module"
  done
  printf '%s\n' 'name: empty' 'runtime: nodejs' >"$project/Pulumi.yaml"
  echo '{ "main": "index.ts" }' >"$project/package.json"
  echo '{ "compilerOptions": { "strict": true, "target": "es2020", "module": "commonjs", "moduleResolution": "node" } }' \
    >"$project/tsconfig.json"
  echo 'import * as pulumi from "@pulumi/pulumi";' >"$project/index.ts"
  temporary_stack_init "$project" empty
  pulumi_temporary up --cwd "$project" --stack empty --yes --skip-preview >"$LOGS/empty.log" 2>&1 ||
    die "the empty program failed; last lines of $LOGS/empty.log: $(tail -n 15 "$LOGS/empty.log")"
}

preview_empty() { pulumi_temporary preview --cwd "$files/empty" --stack empty --expect-no-changes; }

# Calls Pulumi directly, because the wrapper lab/pulumi runs extra checks that would add to the measured time. An
# earlier `lab/pulumi up` wrote the configuration file.
preview_pulumi() {
  pulumi_here preview --cwd "$ROOT" --stack bench-pulumi --config-file "$STATE/config/Pulumi.bench-pulumi.yaml" \
    --expect-no-changes
}

# unchanged: times `pulumi preview` for an empty program and for the running cluster's stack, which has no changes.
# Repeats this $PAIRS times in alternating order, and appends one line per repetition to $files/unchanged.
unchanged() {
  local pair order program
  local -A used
  empty_up
  for ((pair = 1; pair <= PAIRS; pair++)); do
    order=(empty pulumi)
    ((pair % 2)) || order=(pulumi empty)
    for program in "${order[@]}"; do used[$program]=$(timed "preview_$program"); done
    echo "${used[empty]} ${used[pulumi]}" >>"$files/unchanged"
  done
}

unchanged_report() {
  echo "Previews without changes: the last cluster's stack (pulumi) and an empty TypeScript program (empty)."
  echo "CPU and wall-clock seconds, as median (range) of $PAIRS alternating runs. The ratio is computed per pair."
  script report.ts unchanged <"$files/unchanged"
}

preview_workers() {
  BENCH_USAGE=$files/memory NODE_OPTIONS="${NODE_OPTIONS:-} --require \"$here/usage.js\"" \
    pulumi_temporary preview --cwd "$ROOT" --stack workers --config-file "$files/workers.yaml"
}

# previews WORKERS...: measures the first preview of a new stack for each number of workers.
previews() {
  local project=$files/project results=$files/previews workers used memory round
  mkdir -p "$project"
  cp "$ROOT/Pulumi.yaml" "$project"
  temporary_stack_init "$project" workers
  node "$ROOT/tools/build/compile.js"
  for workers in $(printf '%s\n' "$@" | sort -nu); do
    say "measuring the first preview (workers: $workers)"
    script workers.ts "$files" "$workers" "$KUBERNETES"
    cat "$project/stacks/Pulumi.workers.yaml" "$files/stack.yaml" >"$files/workers.yaml"
    for ((round = 1; round <= FIRST; round++)); do
      rm -f "$files/memory"
      used=$(timed preview_workers)
      memory=$(<"$files/memory")
      echo "$workers $used $memory" >>"$results"
    done
  done
  echo "First preview of three control-plane nodes, a load balancer and workers, as median (range) of $FIRST runs."
  echo "CPU s: Pulumi, the program and the plugins. times the first: CPU relative to the first row. s: wall-clock time."
  echo "MiB: the program's peak memory. /worker: the cost per additional worker, compared with the previous row."
  script report.ts previews <"$results"
}
