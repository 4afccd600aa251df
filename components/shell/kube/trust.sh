#!/usr/bin/env bash
# Updates the copies of the CAs that are stored in the cluster. Sourced, never run.
load shell/kube/api shell/host/ca shell/kube/explain-webhook

# This ConfigMap exists during a rotation. `trusted` is the time from which new pods get both CAs, and `switched` is the
# time from which all API servers sign with the first key set.
TRUST_RECORD=kubeadm-ha-key-sets
# With this annotation on it, the user accepts what a value of keySets would break.
# shellcheck disable=SC2034  # used by the scripts that load this library
TRUST_ACCEPT=kubeadm-ha/accept

# trust_read PATH: prints a field of the record, or nothing.
trust_read() {
  kube_query get configmap "$TRUST_RECORD" -n kube-system --ignore-not-found -o "jsonpath={$1}"
}

# trust_stamp KEY: stores the current time in the record. Each key has its own field manager, which keeps the other key.
trust_stamp() {
  cat >"$INPUT/record.json" <<JSON
{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "$TRUST_RECORD", "namespace": "kube-system"},
 "data": {"$1": "$(date -u +%FT%TZ)"}}
JSON
  kube_retry apply --server-side --force-conflicts --validate=false "--field-manager=kubeadm-ha-$1" -f "$INPUT/record.json"
}

# Workers that join by token read the CAs from cluster-info.
trust_publish() {
  CAUSE=explain_webhook poll 120 "the API server to update the cluster-info ConfigMap" trust_replace_cluster_info
}

trust_replace_cluster_info() {
  local found
  found=$(kube get configmap cluster-info -n kube-public --ignore-not-found -o json) || return 1
  [ -z "$found" ] || ca_embedded "$PKI/ca.crt" <<<"$found" | kube replace --validate=false -f -
}

# Aggregated API servers trust the CAs in this ConfigMap. kube-apiserver adds its own, but never removes a valid CA.
trust_prune_aggregation() {
  local name=extension-apiserver-authentication
  kube create configmap "$name" -n kube-system --dry-run=client -o json "--from-file=client-ca-file=$PKI/ca.crt" \
    "--from-file=requestheader-client-ca-file=$PKI/front-proxy-ca.crt" >"$INPUT/aggregation.json"
  kube_retry patch configmap "$name" -n kube-system --type=merge --patch-file "$INPUT/aggregation.json"
}

# trust_is_mounted NAMESPACE: succeeds if new pods in NAMESPACE get this node's CAs.
trust_is_mounted() {
  local found file
  file=$(sed -n 's/^ *- --root-ca-file=//p' "$MANIFESTS/kube-controller-manager.yaml")
  found=$(kube get configmap kube-root-ca.crt -n "$1" -o 'jsonpath={.data.ca\.crt}') && [ "$found" = "$(<"$file")" ]
}
