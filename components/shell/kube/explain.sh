#!/usr/bin/env bash
# Finds in the Kubernetes API why a wait does not finish. The functions are values for CAUSE (shell/cause.sh). Sourced,
# never run.
load shell/kube/api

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
    echo "its request $name was refused: $reason; check the machine's addresses and dnsNames"
    return "$CAUSE_PERMANENT"
  elif [ -n "$name" ]; then
    echo "its request $name is pending; see 'journalctl -u kubeadm-ha-approve' on a control-plane node"
  else
    cause_in kubelet
  fi
}
