#!/usr/bin/env bash
# Finds in the Kubernetes API why a wait does not finish. The functions are values for CAUSE (shell/cause.sh). Sourced,
# never run.
load shell/kube/api shell/kube/explain-webhook

# explain_rejected_pods NAMESPACE: succeeds, and prints the error, if a webhook that is down blocks new pods. It tries a
# dry run, because the events of a controller stay after the webhook has recovered.
explain_rejected_pods() {
  local error pod='{"metadata":{"generateName":"kubeadm-ha-"},"spec":{"containers":[{"name":"a","image":"a"}]}}'
  error=$(KUBE_TIMEOUT=$EXPLAIN_WEBHOOK_TIMEOUT kube create --raw "/api/v1/namespaces/$1/pods?dryRun=All" -f - \
    <<<"$pod" 2>&1) || true
  error=$(grep -om 1 'failed calling webhook.*' <<<"$error") && echo "no pod can be created in $1: ${error:0:300}"
}

# explain_node NODE NAMESPACE…: prints why the node's system pods do not exist or do not start, or else the kubelet's
# last error.
# shellcheck disable=SC2154  # `poll` sets `seen`
explain_node() {
  local namespace pods found reason=""
  for namespace in "${@:2}"; do
    pods=$(kube_system_pods "$1" "$namespace") || continue
    if [[ -z $pods || $seen == *"does not exist yet"* ]] && found=$(explain_rejected_pods "$namespace"); then
      printf '%s; ' "$found"
      explain_webhook "$found"
      return
    fi
    found=$(awk 'NF && $3 != "True" { print substr($1, 5); exit }' <<<"$pods")
    [ -z "$found" ] || reason=$(explain_pods "$namespace" "--field-selector=metadata.name=$found")
  done
  if [ -n "$reason" ]; then echo "$reason"; else cause_in kubelet; fi
}

# explain_pods NAMESPACE OPTION…: prints why the first of the selected pods is not scheduled or does not start.
# shellcheck disable=SC2016  # a variable of the template
explain_pods() {
  local line='{{with .message}}{{$pod}}: {{printf "%q" .}}{{"\n"}}{{end}}' list
  local template='{{range .items}}{{$pod := .metadata.name}}'
  for list in initContainerStatuses containerStatuses; do
    template+="{{range .status.$list}}{{with .state.waiting}}$line{{end}}{{end}}"
  done
  template+="{{range .status.conditions}}{{if eq .status \"False\"}}$line{{end}}{{end}}{{end}}"
  kube get pods --namespace "$@" -o "go-template=$template" | sed -n '1s/^/pod /p'
}

# explain_serving_certificate NODE: prints why the kubelet's newest request is not approved. A refusal is permanent,
# because the node allowlist is written before a node joins.
explain_serving_certificate() {
  local name reason template="{{range .items}}{{if eq .spec.username \"system:node:$1\"}}"
  template+='{{if not .status.conditions}}{{urlquery .metadata.name}} '
  template+='{{with .metadata.annotations}}{{with index . "kubeadm-ha/refused"}}{{printf "%q" .}}{{end}}{{end}}'
  template+='{{end}}{{"\n"}}{{end}}{{end}}'
  read -r name reason < <(kube get csr --field-selector=spec.signerName=kubernetes.io/kubelet-serving \
    --sort-by=.metadata.creationTimestamp -o "go-template=$template" | tail -n 1) || true
  if [ -n "$reason" ]; then
    echo "its request $name was refused: $reason; check the machine's extraAddresses and dnsNames"
    return "$CAUSE_PERMANENT"
  elif [ -n "$name" ]; then
    echo "its request $name is pending; see 'journalctl -u kubeadm-ha-approve' on a control-plane node"
  else
    cause_in kubelet
  fi
}
