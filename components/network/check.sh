#!/usr/bin/env bash
# The connections that verify.sh tests. A check that fails prints two lines: the problem, and its likely cause.
# Sourced, never run.
# Input: dns-domain.
load network/probe shell/kube/api

# The parts of the messages that depend on the CNI.
TUNNEL="flannel's VXLAN traffic" PORTS="UDP port 8472" PROXY=kube-proxy MTU_SETTING=flannelMtu
OFFLOAD_FIX="turn off the VXLAN checksum offload (docs/troubleshooting.md#network)"

# check_exec NODE OUTPUT: prints the problem and fails if OUTPUT shows that `kubectl exec` into the test pod failed.
check_exec() {
  [[ $'\n'$2 != *$'\n'"exit "* ]] || return 0
  echo "the API server cannot run a command in a pod on $1: $(tail -n 1 <<<"$2" | cut -c1-300)"
  echo "allow TCP port 10250 from the control-plane nodes to $1, and check that its kubelet runs and is not overloaded"
  return 1
}

# check_traffic FROM TO ADDRESS: succeeds if the test pod on node FROM reaches the test pod on node TO at ADDRESS.
check_traffic() {
  local output
  output=$(probe_run "$1" nc "$3" "$PROBE_LARGE_PORT")
  check_exec "$1" "$output" || return 1
  ! grep -qxF -- "$2" <<<"$output" || return 0
  output=$(probe_run "$1" nc "$3" "$PROBE_PORT")
  check_exec "$1" "$output" || return 1
  if grep -qxF -- "$2" <<<"$output"; then
    echo "a pod on $1 receives small packets from a pod on $2, but no full-size packets"
    echo "the network between $1 and $2 probably has a lower MTU than their interfaces; correct the interfaces, or set \
$MTU_SETTING (docs/troubleshooting.md#network)"
  elif [[ $output == *"exit 1" ]]; then
    echo "a pod on $1 cannot reach a pod on $2: the connection to $3 was rejected"
    echo "a host firewall on $1 or $2 probably rejects forwarded traffic; allow the pod CIDR (docs/requirements.md)"
  else
    echo "a pod on $1 cannot reach a pod on $2: the connection to $3 timed out"
    echo "a firewall or security group probably drops $TUNNEL; allow $PORTS between $1 and $2. If that is allowed, \
$OFFLOAD_FIX"
  fi
  return 1
}

# check_denied FROM TO ADDRESS…: succeeds if the test pod on node FROM cannot use the denied port of the pod on node TO.
# The addresses are tried in turn, because nc refuses a second connection while it serves the first.
check_denied() {
  local address output
  for address in "${@:3}"; do
    output=$(probe_run "$1" nc "$address" "$PROBE_DENIED_PORT")
    check_exec "$1" "$output" || return 1
    grep -qxF -- "$2" <<<"$output" || continue
    echo "a pod on $2 accepted a connection to $address that its NetworkPolicy denies"
    echo "read the log of kube-router on $2, and check that the kernel has the modules ip_set and xt_set \
(docs/network-policy.md#troubleshooting)"
    return 1
  done
}

# check_service NODE ADDRESS SIDE: succeeds if the test pod on NODE reaches a pod of that side through the Service.
check_service() {
  local output
  output=$(probe_run "$1" nc "$2" "$3")
  check_exec "$1" "$output" || return 1
  ! grep -qxFf <(cut -d' ' -f1 "$PROBE_SIDES") <<<"$output" || return 0
  echo "a pod on $1 reaches a different node by pod address, but not through the Service at $2"
  echo "check that $PROXY runs on $1. If it does, $OFFLOAD_FIX"
  return 1
}

# check_host ADDRESS: warns if a connection from this machine to the Service times out. Faulty offload affects mainly
# such masqueraded connections. Other errors are normal, for example on a machine without a default route.
check_host() {
  local side
  for side in 1 2; do
    # shellcheck disable=SC2016  # expanded by the inner shell
    timeout 8 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$side" 2>/dev/null || [ $? != 124 ] || {
      warn "pods reach the Service at $1, but $(hostname) itself does not; $OFFLOAD_FIX"
      return
    }
  done
}

# check_dns NODE SERVER ADDRESS: succeeds if the test pod on NODE resolves the Service `kubernetes` to ADDRESS.
check_dns() {
  local output
  output=$(probe_run "$1" nslookup "kubernetes.default.svc.$(cat "$INPUT/dns-domain")." "$2")
  check_exec "$1" "$output" || return 1
  ! grep -qxF "Address: $3" <<<"$output" || return 0
  echo "a pod on $1 gets no answer from cluster DNS at $2; CoreDNS runs on: $(check_dns_nodes)"
  echo "CoreDNS, or $PROXY on $1, is probably not running; check 'kubectl -n kube-system get pods -o wide'. \
'kubeadm-ha status' shows the last error of CoreDNS. If both run, allow $PORTS between these nodes"
  return 1
}

check_dns_nodes() {
  local nodes
  nodes=$(kube -n kube-system get pods -l k8s-app=kube-dns -o 'jsonpath={.items[*].spec.nodeName}') || true
  echo "${nodes:-no node}"
}
