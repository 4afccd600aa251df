#!/usr/bin/env bash
# Points the kubelet of a joining control-plane node at the API server of a different node until the local API server is
# ready. This lets the Node, its pods and the pod network start while the local etcd member is still receiving data.
# Sourced, never run.
load shell/kube/api shell/kube/applied-config control-plane/sign control-plane/learner shell/etcd/lock shell/kube/node

# HANDOVER_OWN is the kubelet's final kubeconfig. HANDOVER_FAILED exists if the switch to that kubeconfig failed.
# lint: creates handover-failed
HANDOVER_OWN=$INPUT/kubelet.conf HANDOVER_FAILED=$INPUT/handover-failed

# handover_begin ADDRESS: configures the kubelet to start with the API server at ADDRESS, if their versions are equal.
# Otherwise the kubelet waits for the local API server. After an interrupted upgrade, the API server at ADDRESS may be
# older than the kubelet, which is not supported: https://kubernetes.io/releases/version-skew-policy/#kubelet
handover_begin() {
  (umask 077 && cp "$SIGN_KUBELET_CONF" "$HANDOVER_OWN")
  if [ "$(handover_version "$1")" = "v$(applied_version)" ]; then
    sed -i -E "$(kube_server_at "$1")" "$SIGN_KUBELET_CONF"
  else
    say "note: the API server at $1 has a different version than the kubelet," \
      "so the kubelet waits for its local API server"
  fi
}

# handover_version ADDRESS: prints the version of the API server at ADDRESS. The request must be authenticated.
handover_version() {
  kube_curl_at "$1" /version --cert "$SIGN_KUBELET_PEM" | sed -n 's/^ *"gitVersion": "\(.*\)",$/\1/p'
}

# handover_end NODE ADDRESS PID: joins the stacked etcd member and releases the etcd lock for the next node. Then waits
# for the local API server, and restarts the kubelet with its final kubeconfig. Static pods keep running.
# This runs in parallel with `kubeadm join`, whose process group contains PID. Both continue if the SSH connection is
# lost. If this function fails, it stops `kubeadm join`.
handover_end() {
  local host
  host=$(url_host "$2")
  # shellcheck disable=SC2064  # the PID must be expanded now
  trap "[ \$? = 0 ] || { : >'$HANDOVER_FAILED' && kill $3 2>/dev/null; }" EXIT
  trap '' PIPE
  # shellcheck disable=SC2034  # read by load.sh
  abort_check=is_orphaned
  if [ -n "$NODE_ETCD_DATA" ]; then
    learner_join "$1" "https://$host:2380"
    etcd_release
  fi
  CAUSE="cause_in kube-apiserver" \
    poll 1200 "the API server on $1 to accept its kubelet" handover_is_served "https://$host:6443/api/v1/nodes/$1"
  write_atomic "$HANDOVER_OWN" "$SIGN_KUBELET_CONF" 0600
  systemctl restart kubelet
}

# handover_is_served URL: succeeds if the API server accepts the kubelet's request for its Node at URL. Status 404
# counts as success, because the Node may not be registered yet. A starting API server returns 503, and then 403.
handover_is_served() {
  local status
  status=$(curl -q -sS -o /dev/null --max-time 3 --cacert "$PKI/ca.crt" --cert "$SIGN_KUBELET_PEM" -w '%{http_code}' \
    "$1") || return 1
  echo "HTTP status $status"
  [ "$status" = 200 ] || [ "$status" = 404 ]
}
