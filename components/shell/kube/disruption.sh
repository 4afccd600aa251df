#!/usr/bin/env bash
# Finds what the drain of a node would delete or wait for. This also works with the node's kubelet credentials.
# Sourced, never run.
load shell/kube/api

# disruption_pods NODE: prints "NAMESPACE NAME WORD…" for each running pod. The words are "stays" (a DaemonSet or static
# pod), "owned" (it has a controller) and "emptyDir".
# shellcheck disable=SC2016  # variables of the template
disruption_pods() {
  local template='{{range .items}}{{.metadata.namespace}} {{.metadata.name}}{{range .metadata.ownerReferences}}'
  template+='{{if or (eq .kind "DaemonSet") (eq .kind "Node")}} stays{{else if .controller}} owned{{end}}{{end}}'
  template+='{{range .spec.volumes}}{{range $key, $_ := .}}{{if eq $key "emptyDir"}} emptyDir{{end}}{{end}}{{end}}'
  kube get pods --all-namespaces --field-selector "spec.nodeName=$1,status.phase!=Succeeded,status.phase!=Failed" \
    -o "go-template=$template{{\"\\n\"}}{{end}}"
}

# disruption_blocker NAMESPACE POD: prints why the pod cannot be evicted now. A dry run gives the API server's own
# decision, and a kubelet may not list disruption budgets. kubectl would omit the name of the budget.
disruption_blocker() {
  local answer eviction='{"apiVersion":"policy/v1","kind":"Eviction","deleteOptions":{"dryRun":["All"]},'
  answer=$(kube_curl "/api/v1/namespaces/$1/pods/$2/eviction?dryRun=All" -A kubeadm-ha --max-time 15 \
    -H 'Content-Type: application/json' --data "$eviction\"metadata\":{\"name\":\"$2\"}}" 2>&1) ||
    { echo "unknown (${answer:0:200})" && return; }
  # The last message is the most specific one.
  [[ $answer == *'"code":404'* ]] || sed -nE 's/\\"/'\''/g; s/.*"Failure".*"message":"([^"]*)".*/\1/p' <<<"$answer"
}

# disruption_list NODE: prints one sentence for each kind of loss, and for each pod that blocks the drain.
disruption_list() {
  local pods namespace name words blocker bare="" data=""
  pods=$(disruption_pods "$1" 2>"$INPUT/disruption") ||
    { echo "cannot list the pods that a drain of $1 deletes: $(tail -n 1 "$INPUT/disruption")" && return; }
  while read -r namespace name words; do
    [[ -n $name && $words != *stays* ]] || continue
    [[ $words == *owned* ]] || bare+=" $namespace/$name"
    [[ $words != *emptyDir* ]] || data+=" $namespace/$name"
    blocker=$(disruption_blocker "$namespace" "$name" </dev/null)
    [ -z "$blocker" ] || echo "the drain of $1 waits for $namespace/$name: ${blocker:0:300}"
  done <<<"$pods"
  [ -z "$bare" ] || echo "the drain of $1 permanently deletes pods that have no controller:$bare"
  [ -z "$data" ] || echo "the drain of $1 deletes the emptyDir data of:$data"
}

# disruption_announce NODE say|warn: use `warn` in an update, because Pulumi keeps warnings in its summary.
disruption_announce() {
  local line
  while read -r line; do "$2" "$line"; done < <(disruption_list "$1")
}
