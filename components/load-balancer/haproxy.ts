import { socketAddress } from "../util/addresses";
import { apiPort, checkPort, nodeLocalEndpoint, statsPort } from "../util/ports";
import type { Backend } from "./backend";

/**
 * HAProxy forwards TCP, and checks `/readyz` on each API server over TLS that is verified with the cluster CA. A TCP
 * check is not enough, because an API server that has lost etcd still accepts connections. See
 * https://kubernetes.io/docs/reference/using-api/health-checks/
 *
 * On a control-plane node, `onlyAddress` is the virtual IP. HAProxy and the API server then share port 6443 through
 * SO_REUSEPORT. Linux prefers the listener with the specific address, so HAProxy gets every connection to the virtual
 * IP, including local ones. The sysctl ip_nonlocal_bind lets HAProxy bind the address while a different node holds it.
 * `transparent` would do that too, but Cilium mistakes a transparent socket for its own proxy and reroutes its packets.
 *
 * Any edit to the rendered file, even to a comment in it, reconfigures the load balancers of existing clusters.
 */
export function haproxyConfig(backends: Backend[], onlyAddress?: string): string {
  const bind = onlyAddress === undefined ? `:::${apiPort} v4v6` : socketAddress(onlyAddress, apiPort);
  const servers = backends.map(({ name, address }) => `  server ${name} ${socketAddress(address, apiPort)}\n`);
  return `global
  log /dev/log local0
  user haproxy
  group haproxy
  stats socket /run/haproxy/admin.sock mode 600 level admin expose-fd listeners
  # What is not in this file (a new back end, or any after a boot) counts as down until its first check says otherwise.
  server-state-file /var/lib/haproxy/server-state

defaults
  mode tcp
  log global
  option tcplog
  option dontlognull
  load-server-state-from-file global
${timeouts}
frontend kubernetes-api
  bind ${bind}
  default_backend control-planes

# For this machine's own check of the way to an API server, which would be a line in the log every second.
frontend check
  bind 127.0.0.1:${checkPort}
  no log
  default_backend control-planes

backend control-planes
${balancing("/etc/haproxy/kubernetes-ca.crt", "inter 1s downinter 500ms")}${servers.join("")}
frontend stats
  mode http
  bind 127.0.0.1:${statsPort}
  timeout client 10s
  stats enable
  stats uri /
`;
}

/**
 * The proxy on one node, without the section with the API servers, which shell/kube/backends.sh writes. Every node
 * checks every API server, so the checks are less frequent than those of a load balancer until one of them fails.
 */
export function nodeLocalConfig(): string {
  return `global
  log /dev/log local0
  user haproxy
  group haproxy
  stats socket /run/kubeadm-ha-api-proxy/admin.sock mode 600 level admin expose-fd listeners
  # An API server counts as up until its first check.
  max-spread-checks 10ms
  # After a reload, the old process checks no API server, and may be connected to a removed one.
  hard-stop-after 30s

defaults
  mode tcp
  log global
  option tcplog
  option dontlognull
  option dontlog-normal
${timeouts}${balancing("/etc/kubeadm-ha/api-proxy/ca.crt", "inter 3s fastinter 1s downinter 1s")}
frontend kubernetes-api
  bind ${nodeLocalEndpoint}
  default_backend control-planes
`;
}

const timeouts = `\
  # A machine that is gone refuses nothing. The client gets the next API server then, and has an answer within a second.
  timeout connect 700ms
  # An API server asks etcd for 2 s, twice, before it says that it is not ready. That counts, and not a slow answer:
  # to be down cuts connections.
  timeout check 5s
  # Until both sides have spoken; from then on the tunnel's: a quiet 'kubectl logs -f' or watch lives for a day.
  timeout client 30s
  timeout server 30s
  timeout tunnel 24h
  # A peer that vanished without a word is noticed by keepalives instead.
  option clitcpka
  option srvtcpka
`;

function balancing(caFile: string, intervals: string): string {
  return `  balance roundrobin
  option httpchk
  http-check send meth GET uri /readyz ver HTTP/1.1 hdr Host kubernetes
  # One that ends in order serves what it has begun, and gets nothing new.
  http-check expect ! string "[-]shutdown failed" error-status L7OKC
  # 401 is all that one tells, as K3s' do, which answers nobody without a name.
  http-check expect rstatus ^(200|401)$
  # A connection that one API server refuses goes to another.
  retries 3
  option redispatch 1
  # Three in a row: an API server repeats for a second what it last heard of etcd, so that two would cut all connections
  # to all of them whenever etcd takes 3 s. Where a client got no connection either, one is enough.
  default-server check check-ssl verify required ca-file ${caFile} check-sni kubernetes \
verifyhost kubernetes ${intervals} fall 3 rise 1 observe layer4 error-limit 1 \
on-error sudden-death on-marked-down shutdown-sessions
`;
}

/**
 * A server state file that marks every backend as down, so that no client is sent to a backend before its first health
 * check. The option `init-state` would do the same, but needs HAProxy 3.1. The file format (version 1) is documented at
 * https://docs.haproxy.org/2.6/management.html#9.3-show%20servers%20state
 */
export function downState(backends: Backend[]): string {
  const servers = backends.map(
    ({ name, address }, index) =>
      `1 control-planes ${index + 1} ${name} ${address} 0 0 1 1 0 1 0 0 6 0 0 0 - ${apiPort} - 0 0 - - 0`,
  );
  return `${["1", `# ${stateFields}`, ...servers].join("\n")}\n`;
}

const stateFields =
  "be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight " +
  "srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state srv_agent_state " +
  "bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl srv_check_port srv_check_addr " +
  "srv_agent_addr srv_agent_port";
