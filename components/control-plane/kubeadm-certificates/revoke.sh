#!/usr/bin/env bash
# Revokes the join credentials. Deletes the bootstrap token, the kubeadm-certs Secret, and the tokens that kubeadm
# created to expire that Secret.
#
#   revoke.sh
#
# Input: token (the token ID, which is the public half), pki/ca.crt. Runs on any control-plane node.
# Guarantees: nothing else is deleted. Credentials that have already expired do not cause an error.
set -euo pipefail

# shellcheck source=components/shell/load.sh
. "$(dirname "$0")/../../shell/load.sh"
load shell/kube/api

# Each `kubeadm init phase upload-certs` creates a token with this description. The only purpose of that token is to
# expire the kubeadm-certs Secret.
UPLOAD='Proxy for managing TTL for the kubeadm-certs secret'

uploads() {
  local description template
  description=$(printf '%s' "$UPLOAD" | base64 -w 0)
  template="{{range .items}}{{if .data.description}}{{if eq .data.description \"$description\"}}"
  template+='{{.metadata.name}} {{end}}{{end}}{{end}}'
  kube -n kube-system get secrets --field-selector type=bootstrap.kubernetes.io/token \
    -o go-template="$template" >"$INPUT/uploads"
}

main() {
  kube_require_here
  begin "revoking the join credentials"
  poll 120 "the API server to list the tokens of the uploaded certificates" uploads
  # shellcheck disable=SC2046  # names of Secrets
  poll 60 "the join credentials to be deleted" kube -n kube-system delete secret --ignore-not-found kubeadm-certs \
    "bootstrap-token-$(cat "$INPUT/token")" $(cat "$INPUT/uploads")
}

main "$@" </dev/null
