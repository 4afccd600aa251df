#!/usr/bin/env bash
# Cluster DNS on more than one control plane. Sourced, never run.
load shell/kube/api

# spread_dns NODE: kubeadm makes the replicas of CoreDNS when there is one node, so all of them run there: with it,
# cluster DNS would go for minutes. One is deleted; its successor keeps away from the others' node, while they serve.
# The run waits for it at its end (reconcile.sh), and so does who takes the others away (drain.sh).
spread_dns() {
  local pods ready='{{range .status.conditions}}{{if eq .type "Ready"}}{{eq .status "True"}}{{end}}{{end}}'
  # One that is not ready comes first.
  pods=$(kube -n kube-system get pods -l k8s-app=kube-dns -o \
    'go-template={{range .items}}{{with .spec.nodeName}}{{.}}{{end}} '"$ready"' {{.metadata.name}}{{"\n"}}{{end}}' |
    sort) || return 0
  # A pod without a node is about to be scheduled, and kept apart.
  [ "$(cut -d' ' -f1 <<<"$pods" | uniq | wc -l)" = 1 ] && [[ $pods == [!\ ]*$'\n'* ]] && [ "${pods%% *}" != "$1" ] ||
    return 0
  say "spreading CoreDNS, which runs on ${pods%% *} alone"
  logged join kube -n kube-system delete pod --wait=false --ignore-not-found \
    "$(head -n 1 <<<"$pods" | awk '{ print $NF }')" || true
}
