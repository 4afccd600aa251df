#!/usr/bin/env bash
# Whom the kubelet of a control plane asks while that joins: another API server, until the one beside it serves. So its
# Node, its pods and their network come up while this machine's etcd still gets its data. Sourced, never run.
load shell/kube/api shell/kube/applied-config control-plane/sign control-plane/learner shell/etcd/lock

# What the kubelet goes by in the end; and that it never came to that.
HANDOVER_OWN=$INPUT/kubelet.conf HANDOVER_FAILED=$INPUT/handover-failed

# handover_begin ADDRESS: the kubelet is to start with the API server there. No kubelet is to be newer than its API
# server, and after an upgrade that was interrupted that one may be older: then it waits for its own.
# https://kubernetes.io/releases/version-skew-policy/#kubelet
handover_begin() {
  (umask 077 && cp "$SIGN_KUBELET_CONF" "$HANDOVER_OWN")
  if [ "$(handover_version "$1")" = "v$(applied_version)" ]; then
    sed -i -E "$(kube_server_at "$1")" "$SIGN_KUBELET_CONF"
  else
    say "note: the API server at $1 has another version than the kubelet, which waits for its own"
  fi
}

# handover_version ADDRESS: of the API server there, which tells that who is known to it.
handover_version() {
  kube_curl_at "$1" /version --cert "$SIGN_KUBELET_PEM" | sed -n 's/^ *"gitVersion": "\(.*\)",$/\1/p'
}

# handover_end NODE ADDRESS PID: as soon as the API server beside it serves the kubelet, that is started again with it.
# Static pods go on running. Before that its etcd joins; the next machine's does when it has. Runs beside `kubeadm
# join`, whose process group PID is part of: that goes on where nobody listens to this step any more, and so does this;
# where this fails, it ends that.
handover_end() {
  local host
  host=$(url_host "$2")
  # shellcheck disable=SC2064  # the process is known now
  trap "[ \$? = 0 ] || { : >'$HANDOVER_FAILED' && kill $3 2>/dev/null; }" EXIT
  trap '' PIPE
  # shellcheck disable=SC2034  # load.sh has it
  abort_check=is_orphaned
  if [ -n "$NODE_ETCD_DATA" ]; then
    learner_join "$1" "https://$host:2380"
    etcd_release
  fi
  poll 1200 "the API server of $1 to serve its kubelet" handover_is_served "https://$host:6443/api/v1/nodes/$1"
  write_atomic "$HANDOVER_OWN" "$SIGN_KUBELET_CONF" 0600
  systemctl restart kubelet
}

# Whether the Node is registered makes no difference. Before there are APIs the answer is 503, before there is
# authorization 403.
handover_is_served() {
  local status
  status=$(curl -q -sS -o /dev/null --max-time 3 --cacert "$PKI/ca.crt" --cert "$SIGN_KUBELET_PEM" -w '%{http_code}' \
    "$1") || return 1
  echo "HTTP status $status"
  [ "$status" = 200 ] || [ "$status" = 404 ]
}
