#!/usr/bin/env bash
# Helpers for calling the Kubernetes API from this machine, and for checking that a node is ready. Sourced, never run.
#
# Never print an unvalidated field (owner kind, annotation, address, version, request name) without quotes in a Go
# template. Such a field may contain a line break, and the extra line would be parsed as a separate object.
load shell/kube/explain-webhook shell/kube/expiry shell/host/ca

# kubeadm's static pods.
KUBE_PODS=(etcd kube-apiserver kube-controller-manager kube-scheduler)
# The kubeconfig for API requests, set by kube_use.
KUBE_CONFIG=/etc/kubernetes/admin.conf

# kube_use FILE: uses this kubeconfig for later requests.
kube_use() {
  KUBE_CONFIG=$1
}

# [KUBE_TIMEOUT=SECONDS] kube ARG…: runs kubectl, by default with a request timeout of 10 s.
kube() {
  kubectl --kubeconfig "$KUBE_CONFIG" "--request-timeout=${KUBE_TIMEOUT:-10}s" "$@"
}

# kube_apply ARG…: runs a server-side apply. Validation is off, because kubectl would have to download the OpenAPI
# schema for it, which takes a second.
kube_apply() {
  kube apply --server-side --force-conflicts --validate=false "$@"
}

# kube_retry ARG…: retries an idempotent kubectl command, because the API may be briefly unavailable. Exits with an
# error after 120 s. The timeout exceeds a webhook's default, so that the error names a webhook that does not respond.
kube_retry() {
  KUBE_TIMEOUT=15 CAUSE=explain_webhook poll 120 "the API server to accept 'kubectl $1 $2 ${3:-}'" kube "$@"
}

# kube_query ARG…: like kube_retry, but prints the command's output. A failed request is never mistaken for an empty
# result.
kube_query() {
  poll 120 "the API server to answer 'kubectl $1 $2 ${3:-}'" kube_answered "$@"
  cat "$INPUT/answer"
}

kube_answered() {
  kube "$@" >"$INPUT/answer"
}

# kube_control_planes: prints "NAME ADDRESS" for each control-plane Node in the cluster, whether it is configured or
# not. For a dual-stack Node it prints the first address, which the API server advertises. A value that is not an IP
# address is omitted.
kube_control_planes() {
  local list
  local address='{{range .status.addresses}}{{if eq .type "InternalIP"}} {{printf "%q" .address}}{{end}}{{end}}'
  list=$(kube get nodes -l node-role.kubernetes.io/control-plane \
    -o "go-template={{range .items}}{{.metadata.name}}$address{{\"\\n\"}}{{end}}") || return 1
  awk 'NF > 0 { gsub(/"/, ""); print $1, ($2 ~ /^[0-9a-fA-F:.]+$/ ? $2 : "") }' <<<"$list"
}

# kube_node_role NAME: prints a Role and its binding, which let every kubelet read the ConfigMap NAME in kube-system.
kube_node_role() {
  cat <<YAML
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: $1, namespace: kube-system }
rules: [{ apiGroups: [""], resources: [configmaps], resourceNames: [$1], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: $1, namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: $1 }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes" }]
YAML
}

# kube_identity FILE: prints the client certificate and key of a kubeconfig as PEM, for curl and the kubelet.
kube_identity() {
  sed -nE 's/^ *client-(certificate|key)-data: //p' "$1" | base64 -d
}

# kube_curl PATH ARG…: sends an authenticated API request with curl, which takes a fifth of the time that kubectl takes.
kube_curl() {
  local server own=$INPUT/administrator.pem
  server=$(sed -n 's/^ *server: //p' "$KUBE_CONFIG" 2>/dev/null) || return 1
  (umask 077 && kube_identity "$KUBE_CONFIG" >"$own")
  # The kubelet's kubeconfig only refers to its certificate.
  [[ $KUBE_CONFIG != */kubelet.conf ]] || [ -s "$own" ] || own=$EXPIRY_KUBELET
  curl -q -sS --max-time 10 --cacert "$PKI/ca.crt" --cert "$own" "${@:2}" "$server$1"
}

# kube_require_here: exits with status 75 if this machine cannot reach a ready API server. run-on-any.sh then runs the
# script on the next machine. Also exits if the machine's CA differs from the CA in the input, because the machine is
# then in a different cluster.
kube_require_here() {
  local error end=$((SECONDS + 5))
  cmp -s "$INPUT/pki/ca.crt" "$PKI/ca.crt" && [ -f "$KUBE_CONFIG" ] || exit "$TRY_NEXT_MACHINE"
  (expiry_refuse) || exit "$TRY_NEXT_MACHINE"
  # Retry, because a busy API server can be unready for a moment.
  until error=$(kube_curl /readyz -f -o /dev/null 2>&1); do
    [ "$SECONDS" -lt "$end" ] ||
      { say "the API readiness check failed on $(hostname): $error" && exit "$TRY_NEXT_MACHINE"; }
    sleep 0.5
  done
}

# kube_ready_at ADDRESS: succeeds if the API server at ADDRESS is ready. Otherwise curl's error is on standard error.
kube_ready_at() {
  kube_curl_at "$1" /readyz >/dev/null
}

# kube_curl_at ADDRESS PATH [ARG…]: sends a request to the API server at ADDRESS, anonymously unless the curl arguments
# add credentials. The server certificate must be valid for the name "kubernetes", which no kubelet certificate has. The
# address alone is not trusted, because it comes from a Node object, which a CNI pod can modify.
kube_curl_at() {
  curl -q -fsS --max-time 5 --cacert "$PKI/ca.crt" --connect-to "kubernetes:6443:$(url_host "$1"):6443" \
    "https://kubernetes:6443$2" "${@:3}"
}

# kube_accepts ADDRESS PORT: succeeds if a component accepts connections there.
kube_accepts() {
  # shellcheck disable=SC2016  # arguments of the inner shell
  timeout 3 bash -c 'true <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null
}

# kube_server_at ADDRESS: prints a `sed -E` expression that points a kubeconfig at the API server at ADDRESS, with the
# TLS server name "kubernetes".
kube_server_at() {
  printf '%s' 's|^( *)server: .*|\1server: https://' "$(url_host "$1")" ':6443\n\1tls-server-name: kubernetes|'
}

# kube_await_ready WHAT…: waits until the Kubernetes objects WHAT are Ready, and prints one "KIND/NAME" line for each.
# Fails without a message after 20 s, or if no object matches. Uses `kubectl wait`, because polling would start kubectl
# a hundred times and take CPU from nodes that are starting.
kube_await_ready() {
  timeout 30 kubectl --kubeconfig "$KUBE_CONFIG" wait --for=condition=Ready --timeout=20s -o name "$@" 2>/dev/null
}

kube_node_ready() {
  local status
  ! kube_await_ready node "$1" || return 0
  status=$(kube get node "$1" \
    -o 'jsonpath={range .status.conditions[?(@.type=="Ready")]}{.status} {.reason}: {.message}{end}') || return 1
  echo "$status"
  [ "${status%% *}" = True ]
}

# kube_system_pods NODE NAMESPACE: prints "pod/NAME PHASE READY" for the pods that make the node work: the static pods,
# kube-proxy, flannel and kube-router. The user's pods in these namespaces may be broken, and other nodes serve DNS.
kube_system_pods() {
  local own ready='{.status.conditions[?(@.type=="Ready")].status}'
  printf -v own "%s-$1|" "${KUBE_PODS[@]}"
  # A kube-router in a different namespace belongs to the user.
  [ "$2" != kube-flannel ] || own+='kube-router-[a-z0-9]+|'
  kube get pods --namespace "$2" --field-selector "spec.nodeName=$1" \
    -o 'jsonpath={range .items[*]}pod/{.metadata.name} {.status.phase} '"$ready"'{"\n"}{end}' |
    awk -v own="^pod/($own(kube-proxy|flannel)-[a-z0-9]+)$" '$1 ~ own'
}

# kube_pods_ready NODE NAMESPACE: succeeds if those pods are ready, and otherwise prints the unready pods. Also fails if
# there are no pods yet, or if a static pod has no mirror pod yet.
# Skips the pods in KUBE_BROKEN (rollout/broken-pods.sh).
kube_pods_ready() {
  local list pod unready
  list=$(kube_system_pods "$1" "$2") || return 1
  [ -n "$list" ] || { echo "no pods yet" && return 1; }
  for pod in "${KUBE_PODS[@]}"; do
    [ "$2" != kube-system ] || [ ! -f "$MANIFESTS/$pod.yaml" ] ||
      [[ $'\n'$list$'\n' == *$'\n'"pod/$pod-$1"[$' \n']* ]] || { echo "pod $pod-$1 does not exist yet" && return 1; }
  done
  # A pod that the kubelet rejected has no Ready condition.
  unready=$(grep -vE " (True|(Succeeded|Failed) (False)?)\$|^pod/(${KUBE_BROKEN:-})-" <<<"$list") || return 0
  echo "$unready"
  # shellcheck disable=SC2046  # one argument per pod
  kube_await_ready --namespace "$2" $(cut -d' ' -f1 <<<"$unready") >/dev/null
}

# kube_register NODE: restarts the kubelet if its Node was deleted, so that it registers again. Also enables and starts
# the kubelet, which an interrupted reset may have disabled.
kube_register() {
  local found
  expiry_refuse
  if ! { systemctl is-enabled --quiet kubelet && systemctl is-active --quiet kubelet; }; then
    systemctl enable --quiet --now kubelet
    return
  fi
  found=$(kube get node "$1" --ignore-not-found -o name) || return 0
  [ -n "$found" ] || {
    systemctl restart kubelet
    say "note: Node $1 was deleted and is registering again; reboot the machine to restore its pod network"
  }
}
