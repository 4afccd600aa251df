#!/usr/bin/env bash
# Spreads the CoreDNS replicas across control-plane nodes. Sourced, never run.
load shell/kube/api

# spread_dns NODE: if all CoreDNS replicas run on one node other than NODE, deletes one replica. Anti-affinity then
# schedules its replacement on a different node. kubeadm creates all replicas on the first node, and losing that node
# would stop cluster DNS for minutes. This function does not wait for the new pod; reconcile.sh and drain.sh do.
spread_dns() {
  local pods ready='{{range .status.conditions}}{{if eq .type "Ready"}}{{eq .status "True"}}{{end}}{{end}}'
  # Sorting puts a pod that is not ready first, so that pod is the one to be deleted.
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns -o \
    'go-template={{range .items}}{{with .spec.nodeName}}{{.}}{{end}} '"$ready"' {{.metadata.name}}{{"\n"}}{{end}}' |
    sort) || return 0
  # Continue only if there are several replicas, all on the same node, and that node is not the joining node.
  [ "$(cut -d' ' -f1 <<<"$pods" | uniq | wc -l)" = 1 ] && [[ $pods == [!\ ]*$'\n'* ]] && [ "${pods%% *}" != "$1" ] ||
    return 0
  say "spreading CoreDNS, which runs only on ${pods%% *}"
  logged join kube -n kube-system delete pod --wait=false --ignore-not-found \
    "$(head -n 1 <<<"$pods" | awk '{ print $NF }')" || true
}
