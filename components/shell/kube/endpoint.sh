#!/usr/bin/env bash
# Observes whether the load balancer at the cluster's endpoint uses this node's API server. Sourced, never run.
load shell/kube/api

# Exists from before the API server stops until the load balancer uses it again. It contains "late" if the load balancer
# still used the API server after it had stopped.
ENDPOINT_EXPECTED=$STATE/endpoint-expected

# endpoint_probe: opens one connection, and prints which API server it has reached: "own", "other" or "none".
endpoint_probe() {
  local status=0
  read_x509 -in "$PKI/apiserver.crt" -noout -pubkey >"$INPUT/apiserver.pub" 2>/dev/null &&
    kube_curl /livez/ping -o /dev/null --max-time 2 --pinnedpubkey "$INPUT/apiserver.pub" 2>/dev/null || status=$?
  case $status in 0) echo own ;; 90) echo other ;; *) echo none ;; esac
}

# Call this before the API server stops. An endpoint that always selects the same server, such as a floating address,
# need not return to this node, so nothing is expected of it.
endpoint_record() {
  local i reached=""
  for ((i = 0; i < 40; i++)); do
    reached+=$(endpoint_probe)
    [[ $reached != *none*none*none* ]] || return 0
    [[ $reached != *own* || $reached != *other* ]] || { : >"$ENDPOINT_EXPECTED" && return; }
  done
}

# Fails if the load balancer sends connections to an API server that does not run. One failure may be a busy server.
endpoint_is_reliable() {
  local i reached=""
  for ((i = 0; i < 15; i++)); do
    reached+=$(endpoint_probe)
    [[ $reached != *none*none* ]] || return 1
  done
}

# Call this right after the API server has stopped. It prints nothing.
endpoint_check_stopped() {
  [ ! -e "$ENDPOINT_EXPECTED" ] || endpoint_is_reliable || echo late >"$ENDPOINT_EXPECTED"
}

endpoint_verify_own_server() {
  [ "$(endpoint_probe)" = own ] && return
  echo "check its health checks; if it is not meant to use this node, delete $ENDPOINT_EXPECTED there"
  return 1
}

# endpoint_await NODE: waits until the load balancer uses the API server again, so that the next node may stop.
endpoint_await() {
  [ -e "$ENDPOINT_EXPECTED" ] || return 0
  poll 600 "the load balancer to use the API server on $1" endpoint_verify_own_server
  [ ! -s "$ENDPOINT_EXPECTED" ] || warn "connections to the endpoint failed after the API server on $1 had stopped; \
let the load balancer check /readyz, and raise shutdown-delay-duration in apiServer.extraArgs (docs/availability.md)"
  rm -f "$ENDPOINT_EXPECTED"
}
