#!/usr/bin/env bash
# Runs the Helm hooks in a manifest that `helm template` has rendered. Sourced, never run.
# https://helm.sh/docs/topics/charts_hooks/
load addons/objects addons/ready addons/submit addons/inventory shell/kube/api

# The hooks that have been applied, in the format of inventory.sh.
HOOKS_APPLIED=$INPUT/hooks-applied
# Helm skips a hook that also names any other event.
HOOKS_EVENTS='^((pre|post)-(install|upgrade|rollback|delete)|test|test-success)$'
# A delete policy never applies to these kinds.
HOOKS_WITH_DATA='^(CustomResourceDefinition\..*|Namespace|PersistentVolume(Claim)?|StatefulSet\.apps)$'

# hooks_of EVENT: prints the index lines of the event's hooks, in the order of their weights and names.
hooks_of() {
  awk -v event="$1" -v known="$HOOKS_EVENTS" '{
      runs = 0
      for (i = split($5, events, ","); i > 0; i--) if (events[i] !~ known) next; else if (events[i] == event) runs = 1
    } runs' "$OBJECTS_INDEX" | sort -s -k6,6n -k3,3
}

# hooks_report_skipped ADDON install|upgrade
hooks_report_skipped() {
  local skipped
  skipped=$({ hooks_of "pre-$2" && hooks_of "post-$2"; } | awk 'FILENAME != ARGV[2] { runs[$1]; next }
    $5 != "-" && !($1 in runs) { sub(/\..*/, "", $2); printf "%s%s %s (%s)", n++ ? ", " : "", $2, $3, $5 }
  ' - "$OBJECTS_INDEX")
  [ -z "$skipped" ] || warn "the add-on $1 has Helm hooks that do not run in an $2, and were skipped: $skipped"
}

# hooks_run ADDON EVENT: applies the event's hooks one at a time, and waits until each Job or Pod has completed. A hook
# that fails is kept for its logs, and the next update replaces it.
hooks_run() {
  local hooks hook kind name namespace policies file=$INPUT/hook.json i
  mapfile -t hooks < <(hooks_of "$2")
  for hook in "${hooks[@]}"; do
    read -r _ kind name namespace _ <<<"$hook"
    begin "running the $2 hook ${kind%%.*} $name of the add-on $1"
    objects_write "$file" <<<"$hook"
    # Helm also recreates hooks of other kinds. They are updated in place here, because they may hold data.
    [[ $kind != @(Job.batch|Pod) ]] || hooks_delete "$file"
    submit_objects "$1" "$file"
    inventory_lines <"$SUBMIT_APPLIED" >>"$HOOKS_APPLIED"
    [[ $kind != @(Job.batch|Pod) ]] || RETRY="fix the cause" ready_await_one "$1" "$kind" "$name" "$namespace"
  done
  for ((i = ${#hooks[@]} - 1; i >= 0; i--)); do
    read -r _ kind _ _ _ _ policies <<<"${hooks[i]}"
    [[ ,$policies == *,hook-succeeded,* && ! $kind =~ $HOOKS_WITH_DATA ]] || continue
    objects_write "$file" <<<"${hooks[i]}"
    hooks_delete "$file"
  done
}

hooks_delete() {
  poll 120 "the hook $(cut -d' ' -f3 "$1.index") to be deleted" kube delete -f "$1" --ignore-not-found --timeout=10s
}
