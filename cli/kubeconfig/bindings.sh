#!/usr/bin/env bash
# Runs one action of `kubeadm-ha kubeconfig` on a control-plane node.
#
#   bindings.sh issue BINDING SECONDS ROLE [NAMESPACE]   prints a client certificate and its key, and binds its user
#   bindings.sh list                                     prints "binding NAME ROLE NAMESPACE" for each binding
#   bindings.sh revoke BINDING [NAMESPACE]
#
# Input: pki/ca.crt.
# Guarantees: the certificate has no group, and its key does not stay on the machine.
set -euo pipefail
# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/api rollout/renewal/renewal

LABEL=kubeadm-ha/kubeconfig

# kind_of ARGUMENT…: prints the kind of an object, or nothing if it does not exist.
kind_of() {
  kube_query get "$@" --ignore-not-found -o 'jsonpath={.kind}'
}

action_issue() {
  local user=${1%:*} role=$3 namespace=${4:-} kind="" binding=ClusterRoleBinding found
  if [ -n "$namespace" ]; then
    found=$(kind_of namespace "$namespace")
    [ -n "$found" ] || fail "the namespace \"$namespace\" does not exist" "" "create it, or correct --namespace"
    binding=RoleBinding
  fi
  # Prefer the ClusterRole, because any administrator of the namespace can create a Role with the same name.
  kind=$(kind_of clusterrole "$role")
  [ -n "$kind" ] || [ -z "$namespace" ] || kind=$(kind_of role "$role" -n "$namespace")
  [ -n "$kind" ] || fail "the role \"$role\" does not exist" \
    "a ClusterRole such as view, edit, admin or cluster-admin, or a Role in --namespace" "correct --role"
  renewal_kubeadm kubeconfig user --client-name "$user" --validity-period "$2s" | kube_identity /dev/stdin
  cat >"$INPUT/binding.json" <<JSON
{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "$binding",
 "metadata": {"name": "$1", "namespace": "$namespace", "labels": {"$LABEL": "issued"}},
 "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "$kind", "name": "$role"},
 "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "$user"}]}
JSON
  kube_retry apply --server-side --validate=false -f "$INPUT/binding.json"
}

action_list() {
  local each='binding {{urlquery .metadata.name}} {{urlquery .roleRef.name}} {{or .metadata.namespace ""}}'
  kube_query get clusterrolebindings,rolebindings --all-namespaces -l "$LABEL" \
    -o "go-template={{range .items}}$each{{\"\\n\"}}{{end}}"
}

action_revoke() {
  local kind=clusterrolebinding left
  [ -z "${2:-}" ] || kind=rolebinding
  kube_retry delete "$kind" "$1" "--namespace=${2:-}" --ignore-not-found --wait=false
  # A binding with a finalizer stays in effect.
  left=$(kind_of "$kind" "$1" "--namespace=${2:-}")
  [ -z "$left" ] || kube_retry patch "$kind" "$1" "--namespace=${2:-}" --type=merge '--patch={"subjects": null}'
}

main() {
  kube_require_here
  "action_$1" "${@:2}"
}

main "$@" </dev/null
