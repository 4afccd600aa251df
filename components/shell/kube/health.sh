#!/usr/bin/env bash
# Waits until this machine works in all of its roles, after its services were restarted. Sourced, never run.
load shell/kube/api shell/kube/node shell/kube/pods shell/etcd/client

# Prints the systemd services that the machine's roles need.
health_services() {
  local service
  [ ! -f "$NODE_MARKER" ] || printf '%s\n' containerd kubelet
  [ ! -f "$STATE/etcd" ] || echo etcd
  [ ! -f /etc/systemd/system/kubeadm-ha-api-proxy.service ] || echo kubeadm-ha-api-proxy
  for service in haproxy nginx keepalived; do
    [ ! -f "/etc/systemd/system/$service.service.d/kubeadm-ha.conf" ] || echo "$service"
  done
}

health_is_control_plane() {
  [ -f "$PKI/apiserver.crt" ]
}

# Selects the credentials for API requests. A worker's kubelet may cordon its own Node and evict its own pods.
health_use_own_credentials() {
  health_is_control_plane || kube_use "${PKI%/*}/kubelet.conf"
}

# health_await NAME SECONDS: waits up to SECONDS for each component.
health_await() {
  local service pod
  for service in $(health_services); do
    CAUSE="cause_in $service" poll "$2" "$service on $1 to run" systemctl is-active "$service"
  done
  [ -z "$(pods_data)" ] || CAUSE="cause_in etcd" poll "$2" "etcd on $1 to be healthy" etcd_is_healthy "$(etcd_own_url)"
  if health_is_control_plane; then
    CAUSE="cause_in kube-apiserver" poll "$2" "the API server on $1 to be ready" pods_api_ready
    for pod in kube-controller-manager kube-scheduler; do
      CAUSE="cause_in $pod" poll "$2" "$pod on $1 to be healthy" pods_is_healthy "$pod"
    done
  fi
  [[ ! $(health_services) =~ haproxy|nginx ]] ||
    CAUSE="cause_in ${BASH_REMATCH[0]}" poll "$2" "the load balancer on $1 to reach an API server" \
      curl -q -fsSk -o /dev/null --max-time 5 https://127.0.0.1:8405/readyz
  [ ! -f "$NODE_MARKER" ] || CAUSE="cause_in kubelet" poll "$2" "node $1 to be Ready" health_node_is_ready "$1"
}

# health_node_is_ready NODE: succeeds if the running kubelet has reported the Node as Ready. The status from before a
# restart stays in the API for almost a minute.
health_node_is_ready() {
  local status started ready='.status.conditions[?(@.type=="Ready")]'
  status=$(kube get node "$1" -o "jsonpath={$ready.status} {$ready.lastHeartbeatTime}") || return 1
  started=$(TZ=UTC systemctl show --property=ExecMainStartTimestamp --value kubelet)
  echo "Ready status and its time: $status"
  [ "${status% *}" = True ] && [ "$(date -d "${status#* }" +%s)" -ge "$(date -d "$started" +%s)" ]
}
