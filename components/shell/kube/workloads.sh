#!/usr/bin/env bash
# Records the StatefulSets and Deployments that a drain disturbs, and checks whether they are available again. It needs
# an administrator's credentials; a worker calls it through relay.sh. Sourced, never run.
#
# The record is a ConfigMap, so it outlasts a replaced machine and an interrupted operation. Each drained node has one
# key, with the value "STATE PURPOSE BEGAN ENDED ITEM…":
#   STATE     draining, or drained when the evictions have ended
#   PURPOSE   restarts, or leaves for a removal or a replacement
#   BEGAN     the start of the drain, in RFC 3339
#   ENDED     the end of the evictions, in seconds since 1970
#   ITEM      KIND/NAMESPACE/NAME,AVAILABLE,PODS: a workload, its available replicas, and how many of them the node had
#
# `poll` runs these functions, so each one handles its errors itself, and prints what it is waiting for.
load shell/kube/api shell/membership/allowlist

WORKLOADS_CONFIGMAP=kubeadm-ha-drains
# A copy of the record. The first line is its resource version. The other lines are "NODE VALUE".
WORKLOADS_RECORD=$INPUT/workloads-record
# The result of workloads_list.
WORKLOADS_LIST=$INPUT/workloads

# shellcheck disable=SC2016  # variables of the template
workloads_read_record() {
  local template='{{.metadata.resourceVersion}}{{"\n"}}{{range $node, $value := .data}}{{$node}} {{$value}}{{"\n"}}{{end}}'
  kube -n kube-system get configmap "$WORKLOADS_CONFIGMAP" --ignore-not-found -o "go-template=$template" \
    >"$WORKLOADS_RECORD"
}

# workloads_write_record DATA: merges the JSON members DATA into the record. Fails if the record has changed since it
# was read, so that two drains cannot both find a workload undisturbed.
workloads_write_record() {
  local version
  version=$(head -n 1 "$WORKLOADS_RECORD")
  if [ -z "$version" ]; then
    printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s"},"data":{%s}}' "$WORKLOADS_CONFIGMAP" "$1" |
      kube create --raw /api/v1/namespaces/kube-system/configmaps -f -
  else
    kube -n kube-system patch configmap "$WORKLOADS_CONFIGMAP" --type=merge \
      --patch "{\"metadata\":{\"resourceVersion\":\"$version\"},\"data\":{$1}}"
  fi >/dev/null
}

# workloads_entry NODE: prints the node's value in the record.
workloads_entry() {
  awk -v node="$1" 'NR > 1 && $1 == node { print substr($0, length(node) + 2) }' "$WORKLOADS_RECORD"
}

# workloads_list: writes "KIND/NAMESPACE/NAME AVAILABLE DESIRED EXISTING [POLICY]" for every workload.
workloads_list() {
  local template='{{range .items}}{{.kind}}/{{.metadata.namespace}}/{{.metadata.name}} '
  template+='{{or .status.availableReplicas 0}} {{or .spec.replicas 0}} {{or .status.replicas 0}}'
  template+='{{with .spec.podManagementPolicy}} {{.}}{{end}}{{"\n"}}{{end}}'
  KUBE_TIMEOUT=30 kube get statefulsets,deployments --all-namespaces -o "go-template=$template" >"$WORKLOADS_LIST"
}

# workloads_pods ARGUMENT…: prints "KIND/NAMESPACE/NAME POD CREATED [ready|unschedulable]" for the selected pods of
# workloads. Omits terminating pods.
# shellcheck disable=SC2016  # variables of the template
workloads_pods() {
  local pods template='{{range $pod := .items}}{{if not .metadata.deletionTimestamp}}{{range .metadata.ownerReferences}}'
  template+='{{if eq .apiVersion "apps/v1"}}{{urlquery .kind}}/{{$pod.metadata.namespace}}/{{urlquery .name}} '
  template+='{{$pod.metadata.name}} {{$pod.metadata.creationTimestamp}}{{range $pod.status.conditions}}'
  template+='{{if and (eq .type "Ready") (eq .status "True")}} ready{{end}}'
  template+='{{if and (eq (or .reason "") "Unschedulable") (not $pod.status.nominatedNodeName)}} unschedulable{{end}}'
  template+='{{end}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}'
  pods=$(KUBE_TIMEOUT=30 kube get pods --all-namespaces "$@" -o "go-template=$template") || return 1
  # A ReplicaSet has the name of its Deployment, followed by a hash.
  sed -nE 's|^ReplicaSet(/[^ ]+)-[a-z0-9]+ |Deployment\1 |p; /^StatefulSet\//p' <<<"$pods"
}

# workloads_disturbed: prints "NODE WORKLOAD BEFORE PODS AVAILABLE" for each item of the record that is not available
# again, or whose evictions have not ended. Call workloads_read_record and workloads_list first.
#
# After a removal, a pod that fits on no remaining node is not awaited. Neither are the pods that a StatefulSet would
# create after it. The scheduler retries a pod within 10 s of the last eviction.
workloads_disturbed() {
  : >"$INPUT/unscheduled"
  if grep -q ' drained leaves ' "$WORKLOADS_RECORD"; then
    allowlist_read && workloads_pods --field-selector spec.nodeName= >"$INPUT/unscheduled" || return 1
  fi
  touch "$ALLOWLIST"
  awk -v now="$(date +%s)" '
    FILENAME == ARGV[1] { available[$1] = $2; desired[$1] = $3; existing[$1] = $4; next }
    FILENAME == ARGV[2] { listed[$1]; next }
    FILENAME == ARGV[3] { if ($4 == "unschedulable") created[$1, ++pending[$1]] = $3; next }
    FNR > 1 {
      isRemoved = $3 == "leaves" && !($1 in listed) && now >= $5 + 10
      for (i = 6; i <= NF; i++) {
        split($i, item, ",")
        name = item[1]
        if (!(name in desired)) continue
        needed = item[2] < desired[name] ? item[2] : desired[name]
        excused = 0
        for (j = 1; isRemoved && j <= pending[name]; j++) excused += created[name, j] >= $4
        if (excused && existing[name] < desired[name]) excused += desired[name] - existing[name]
        if ($2 == "draining" || available[name] < needed - excused) print $1, name, item[2], item[3], available[name]
      }
    }' "$WORKLOADS_LIST" "$ALLOWLIST" "$INPUT/unscheduled" "$WORKLOADS_RECORD"
}

# workloads_blockers NODE: describes the workloads on the node that the drain of a different node has disturbed. Drains
# may overlap only for a Deployment, and only for a quarter of its replicas, which is the default of a rolling update.
workloads_blockers() {
  awk -v node="$1" '
    FILENAME == ARGV[1] { here[$1]++; next }
    $1 == node { resumes[$2]; next }
    $2 in here { down[$2] += $4; before[$2] = $3; other[$2] = $1 }
    END {
      for (name in down) if (!(name in resumes) && (name ~ /^StatefulSet/ || 4 * (down[name] + here[name]) > before[name]))
        print name " has not recovered from the drain of " other[name]
    }' "$INPUT/workloads-here" "$INPUT/disturbed" | sort
}

# workloads_items NODE: prints the node's items for the record. It keeps the items of an earlier attempt, and omits the
# workloads that are already broken: those without a majority of their replicas, and a StatefulSet that would not
# recreate its pod because a pod with a lower ordinal is not ready.
workloads_items() {
  : >"$INPUT/ordered"
  if grep -q '^StatefulSet/' "$INPUT/workloads-here" &&
    awk '$5 == "OrderedReady" && $2 < $3 { found = 1 } END { exit !found }' "$WORKLOADS_LIST"; then
    workloads_pods --selector statefulset.kubernetes.io/pod-name >"$INPUT/ordered" || return 1
  fi
  awk -v node="$1" '
    function ordinal(pod) { sub(/.*-/, "", pod); return pod + 0 }
    FILENAME == ARGV[1] { if (2 * $2 > $3) available[$1] = $2; isOrdered[$1] = $5 == "OrderedReady"; next }
    FILENAME == ARGV[2] {
      if (isOrdered[$1] && $4 != "ready" && (!($1 in stuck) || ordinal($2) < stuck[$1])) stuck[$1] = ordinal($2)
      next
    }
    FILENAME == ARGV[3] { if ($1 == node) kept[$2] = $3 "," $4; next }
    $1 in available { here[$1]++; if ($1 in stuck && stuck[$1] < ordinal($2)) lost[$1]++ }
    END {
      for (name in here) if (!(name in kept) && here[name] > lost[name])
        print name "," (available[name] - lost[name]) "," here[name]
      for (name in kept) print name "," kept[name]
    }' "$WORKLOADS_LIST" "$INPUT/ordered" "$INPUT/disturbed" "$INPUT/workloads-here" | sort | paste -sd' '
}

# workloads_begin NODE restarts|leaves: records the node's workloads, unless its drain must wait for a different drain.
workloads_begin() {
  local blockers items began data
  # The API server's clock, which stamps the new pods, may be slightly behind.
  began=$(date -u -d '-2 seconds' +%FT%TZ)
  workloads_pods --field-selector "spec.nodeName=$1" >"$INPUT/workloads-here" || return 1
  sed -i '/ ready$/!d' "$INPUT/workloads-here"
  [ -s "$INPUT/workloads-here" ] || return 0
  workloads_read_record && workloads_list && workloads_disturbed >"$INPUT/disturbed" || return 1
  blockers=$(workloads_blockers "$1")
  [ -z "$blockers" ] || { echo "${blockers//$'\n'/; }" && return 1; }
  items=$(workloads_items "$1") || return 1
  [ -n "$items" ] || return 0
  ! grep -qxF -- "$1" <(awk '{ print $1 }' "$INPUT/disturbed") || began=$(workloads_entry "$1" | cut -d' ' -f3)
  # Delete the entries of abandoned operations whose workloads have recovered.
  data=$(awk -v node="$1" 'FILENAME == ARGV[1] { open[$1]; next }
    FNR > 1 && $1 != node && !($1 in open) { printf "\"%s\":null,", $1 }' "$INPUT/disturbed" "$WORKLOADS_RECORD")
  workloads_write_record "$data\"$1\":\"draining $2 $began 0 $items\""
}

# workloads_end NODE: records that the node's evictions have ended. From now on, only availability counts.
workloads_end() {
  local state purpose began items
  workloads_read_record || return 1
  read -r state purpose began _ items <<<"$(workloads_entry "$1")"
  [ "$state" = draining ] || return 0
  workloads_write_record "\"$1\":\"drained $purpose $began $(date +%s) $items\"" && workloads_read_record
}

# workloads_recovered NODE: succeeds, and deletes the node's entry, if its workloads are available again.
workloads_recovered() {
  local waiting
  workloads_end "$1" || return 1
  [ -n "$(workloads_entry "$1")" ] || return 0
  workloads_list && workloads_disturbed >"$INPUT/disturbed" || return 1
  waiting=$(awk -v node="$1" '$1 == node { print $2 " has " $5 " of its " $3 " available replicas" }' "$INPUT/disturbed")
  [ -z "$waiting" ] || { echo "${waiting//$'\n'/; }" && return 1; }
  workloads_write_record "\"$1\":null"
}
