#!/usr/bin/env bash
# Spreads the CoreDNS replicas across control-plane nodes. Sourced, never run.
load shell/kube/api

# spread_dns NODE: kubeadm creates the CoreDNS replicas while there is only one node, so they all run there. Losing that
# node would stop cluster DNS for minutes. This deletes one replica, and anti-affinity schedules its replacement on a
# different node while the others keep serving. reconcile.sh waits for the replacement at the end of the update, and
# drain.sh waits for it before it evicts the other replicas.
spread_dns() {
  local pods ready='{{range .status.conditions}}{{if eq .type "Ready"}}{{eq .status "True"}}{{end}}{{end}}'
  # Sorting puts a pod that is not ready first, so that pod is the one to be deleted.
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns -o \
    'go-template={{range .items}}{{with .spec.nodeName}}{{.}}{{end}} '"$ready"' {{.metadata.name}}{{"\n"}}{{end}}' |
    sort) || return 0
  # A pod without a node is about to be scheduled, and anti-affinity will place it on a different node.
  [ "$(cut -d' ' -f1 <<<"$pods" | uniq | wc -l)" = 1 ] && [[ $pods == [!\ ]*$'\n'* ]] && [ "${pods%% *}" != "$1" ] ||
    return 0
  say "spreading CoreDNS, which runs only on ${pods%% *}"
  logged join kube -n kube-system delete pod --wait=false --ignore-not-found \
    "$(head -n 1 <<<"$pods" | awk '{ print $NF }')" || true
}
