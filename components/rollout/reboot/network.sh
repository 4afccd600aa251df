#!/usr/bin/env bash
# Waits for a node's pod network after a reboot. The Node is Ready without it, because the CNI configuration survives.
# Sourced, never run. The caller sets MARKS to a directory, and creates the file `stopped` there before the reboot.
# lint: requires MARKS
load shell/kube/api shell/kube/explain

# flannel has no readiness probe. It writes this file when it works.
NETWORK_FLANNEL=/run/flannel/subnet.env

# network_pods NODE: prints "NAMESPACE/DAEMONSET TIME…" for CoreDNS and for the DaemonSet pods in the host's network,
# which include every CNI and Service proxy. Each TIME is the start of a container, or "-" if it is not ready.
# shellcheck disable=SC2016  # variables of the template
network_pods() {
  local template='{{range $pod := .items}}{{range .metadata.ownerReferences}}'
  template+='{{if and (eq .kind "DaemonSet") (or $pod.spec.hostNetwork (eq .name "coredns-local"))}}'
  template+='{{$pod.metadata.namespace}}/{{urlquery .name}}{{range $pod.status.containerStatuses}} '
  template+='{{if and .ready .state.running}}{{.state.running.startedAt}}{{else}}-{{end}}{{else}} -{{end}}'
  template+='{{"\n"}}{{end}}{{end}}{{end}}'
  kube_query get pods --all-namespaces --field-selector "spec.nodeName=$1" -o "go-template=$template"
}

# network_record NODE: records what works before the reboot, so that a pod that is already broken blocks nothing.
network_record() {
  [ ! -s "$MARKS/network" ] || return 0
  [ ! -f "$NETWORK_FLANNEL" ] || : >"$MARKS/flannel"
  network_pods "$1" | awk '!/ -/ { print $1 }' >"$MARKS/network"
}

# The API shows the status from before the reboot until the kubelet updates it, so the start times are compared.
network_is_back() {
  local pods waiting
  pods=$(network_pods "$1") || return 1
  waiting=$(awk -v since="$(date -ur "$MARKS/stopped" +%FT%TZ)" 'NR == FNR { worked[$1]; next }
    $1 in worked { for (i = 2; i <= NF; i++) if ($i < since) { print $1; next } }' "$MARKS/network" - <<<"$pods")
  [ -z "$waiting" ] || { echo "not ready since the boot: ${waiting//$'\n'/, }" && return 1; }
  # The file remains until the next boot if the user has replaced flannel.
  [ ! -e "$MARKS/flannel" ] || ! grep -q flannel "$MARKS/network" || [ -f "$NETWORK_FLANNEL" ] ||
    { echo "flannel has not written $NETWORK_FLANNEL" && return 1; }
}

network_explain() {
  local namespace
  cut -d/ -f1 "$MARKS/network" | sort -u | while read -r namespace; do
    explain_pods "$namespace" "--field-selector=spec.nodeName=$1"
  done
}

# network_await NODE SECONDS
network_await() {
  [ -s "$MARKS/network" ] && [ -e "$MARKS/stopped" ] || return 0
  CAUSE="network_explain $1" PAUSE=1 poll "$2" "the pod network on $1" network_is_back "$1"
}
