#!/usr/bin/env bash
# Sends objects of an add-on to the API server, and retries while waiting can fix the error. Sourced, never run.
load shell/kube/api addons/errors addons/inventory addons/objects addons/ready

# kubectl's output for the objects that the last call applied, in INVENTORY_FORMAT.
SUBMIT_APPLIED=$INPUT/applied
# Has one line for each consecutive attempt in which nothing could still create a missing namespace or CRD.
SUBMIT_IDLE=$INPUT/idle

# submit_objects ADDON FILE: FILE comes from objects_write, and may be empty.
submit_objects() {
  : >"$SUBMIT_APPLIED"
  : >"$SUBMIT_IDLE"
  [ -s "$2" ] || return 0
  PAUSE=2 poll "$DEADLINE" "the API server to accept the add-on $1" submit_has_ended "$1" "$2"
  [ ! -f "$ERRORS" ] || fail "the API server rejected the add-on $1: $(errors_print)" "" "$(errors_advice)"
}

# submit_has_ended ADDON FILE: succeeds if the API server has accepted the objects or has finally rejected them.
submit_has_ended() {
  if kube_apply --field-manager="$INVENTORY_PREFIX$1" -f "$2" -o "$INVENTORY_FORMAT" \
    >"$SUBMIT_APPLIED" 2>"$ERRORS"; then
    rm "$ERRORS"
    return
  fi
  ! { errors_match 'field is immutable' && submit_replaces_jobs "$1" "$2"; } || return 1
  errors_print
  ! errors_match "$ERRORS_FINAL" || return 0
  if errors_match "$ERRORS_MISSING" && submit_nothing_starts; then echo >>"$SUBMIT_IDLE"; else : >"$SUBMIT_IDLE"; fi
  [ "$(wc -l <"$SUBMIT_IDLE")" -ge 4 ]
}

# submit_replaces_jobs ADDON FILE: deletes the finished Jobs in which an immutable field has changed. Succeeds if there
# is a changed Job, so that the caller tries again. No other kind is recreated, because it may hold data.
submit_replaces_jobs() {
  local number kind name namespace error status=1
  while read -r number kind name namespace _; do
    [ "$kind" = Job.batch ] || continue
    error=$(sed -n "${number}p" "$OBJECTS_JSON" |
      kube_apply --field-manager="$INVENTORY_PREFIX$1" --dry-run=server -f - 2>&1) || true
    [[ $error == *"field is immutable"* ]] || continue
    status=0
    if ready_is Job.batch "$name" "$namespace" >/dev/null; then
      kube delete "Job.batch/$name" "--namespace=$namespace" --ignore-not-found
    else
      echo "the Job $namespace/$name has changed, and is recreated when it finishes; to stop it now, delete it"
    fi
  done <"$2.index"
  return "$status"
}

# Succeeds if the workloads of all add-ons are ready. An operator that is still starting may create namespaces and CRDs.
submit_nothing_starts() {
  local kind name namespace
  while read -r kind name namespace; do
    [[ ! $kind =~ ^($READY_KINDS)$ ]] || ready_is "$kind" "$name" "$namespace" >/dev/null 2>&1 || return 1
  done < <(inventory_lines <"$SUBMIT_APPLIED" && inventory_listed | cut -d' ' -f2- | grep -E "^($READY_WORKLOADS) ")
}
