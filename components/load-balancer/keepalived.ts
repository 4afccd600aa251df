export const defaultVirtualRouterId = 51;

/** The VRRP settings of one load balancer machine. */
export interface VirtualRouter {
  /** The machine's own address. */
  address: string;
  /** The addresses of the other load balancers. Empty if there is only one machine. */
  peers: string[];
  virtualAddress: string;
  /** From 1 to 255. The default is {@link defaultVirtualRouterId}. */
  virtualRouterId?: number;
  /** Whether the machine is a control-plane node. */
  colocated?: boolean;
}

/**
 * Renders keepalived.conf. All machines have the same priority, so the virtual IP moves only when its holder is less
 * healthy than a peer. A machine that recovers does not take the address back. `nopreempt` is not used, because it
 * would keep the address even on the less healthy machine.
 *
 * A machine cannot hold the address if its load balancer is not listening, if it is cut off from the cluster
 * (check.sh), or if it was removed (members.sh). A machine that reaches no ready API server only gets a lower priority,
 * so that the address also exists before `kubeadm init` and while all API servers are down.
 * check-node.sh has the additional condition for a control-plane node.
 *
 * VRRP version 3 is used, because version 2 has no intervals below one second. Version 3 has no password. The
 * 8-character cleartext password of version 2 only protected against misconfigured neighbors, and
 * `vrrp_check_unicast_src` does the same.
 *
 * keepalived.sh defines `$INTERFACE` when it installs the file (https://www.keepalived.org/manpage.html).
 *
 * Any edit to the rendered file, even to a comment in it, reconfigures the load balancers of existing clusters.
 */
export function keepalivedConfig(router: VirtualRouter): string {
  const ipv6 = router.virtualAddress.includes(":");
  // Without a peer, keepalived would use multicast, and could pair with the load balancer of a different cluster. So a
  // single machine gets a placeholder peer. The IPv6 placeholder is an unused link-local address, because keepalived
  // logs an error twice a second if it has no route to a peer.
  const peers = router.peers.length > 0 ? router.peers : [ipv6 ? "fe80::6b:6861" : "127.0.0.1"];
  const check = router.colocated ? `check-node.sh ${ipv6 ? `[${router.address}]` : router.address}` : "check.sh proxy";
  // Several standby nodes may claim the address at the same moment. With this setting, a node that gives it up sends
  // one more advertisement, so that the remaining holder announces the address again. In a partition, a node of the
  // minority can claim the address for a moment, unseen by the majority, so the holder also repeats its announcement.
  const afterConflict = router.colocated ? "  vrrp_higher_prio_send_advert true\n  vrrp_garp_master_refresh 2\n" : "";
  // Workloads can delay the checks on a control-plane node by seconds. That must not move the address, because a move
  // closes all connections. A dead node is detected by its missing advertisements, so its failover is not delayed.
  const { proxyTimeout, api } = router.colocated
    ? { proxyTimeout: 10, api: { interval: 2, timeout: 10, fall: 8 } }
    : { proxyTimeout: 2, api: { interval: 1, timeout: 3, fall: 3 } };
  return `global_defs {
  enable_script_security
  script_user keepalived_script
  vrrp_check_unicast_src
  vrrp_priority -20
${afterConflict}}

vrrp_script proxy {
  script "/etc/keepalived/${check}"
  interval 1
  timeout ${proxyTimeout}
  fall 2
  rise 1
  init_fail
}

vrrp_script api {
  script "/etc/keepalived/check.sh api"
  interval ${api.interval}
  timeout ${api.timeout}
  fall ${api.fall}
  rise 2
  weight 50
  init_fail
}

vrrp_instance kubernetes-api {
  state BACKUP
  interface $INTERFACE
  virtual_router_id ${router.virtualRouterId ?? defaultVirtualRouterId}
  priority 100
  # 1.2 to 1.7 s without a word from the other, and the address is taken over. A machine that stands still for a second,
  # as one does that is moved to another host, keeps it.
  advert_int 0.5
  unicast_src_ip ${router.address}
  unicast_peer {
${peers.map((peer) => `    ${peer}\n`).join("")}  }
  version 3
  virtual_ipaddress {
    ${router.virtualAddress}/${ipv6 ? 128 : 32} dev $INTERFACE
  }
  notify_backup "/etc/keepalived/check.sh socket" root
  track_script {
    proxy
    api
  }
}
`;
}
