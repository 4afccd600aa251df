/** The load balancer software that forwards connections to the API servers. */
export const LoadBalancerKind = { HaProxy: "haproxy", Nginx: "nginx" } as const;
export type LoadBalancerKind = (typeof LoadBalancerKind)[keyof typeof LoadBalancerKind];

/** Options for the load balancers in front of the API servers. */
export interface LoadBalancerOptions extends SharedBalancerOptions {
  /**
   * Whether every node runs its own HAProxy on `127.0.0.1:7445`, which is then the cluster's endpoint. The nodes need
   * no shared address and may be in different subnets. Clients outside the cluster connect to one control-plane node,
   * and get no fast failover (see docs/networking.md). This cannot be changed after the cluster is created.
   * @default false
   */
  nodeLocal?: boolean;
}

/** Options for load balancers that all nodes and clients share. */
export interface SharedBalancerOptions {
  /**
   * The load balancer software. HAProxy checks `/readyz` on every API server, and stops using a server that is not
   * ready. NGINX has only passive health checks: it tries the next API server if a connection fails, but does not
   * detect a server that accepts connections and then fails requests. Changing this later interrupts open connections.
   * @default LoadBalancerKind.HaProxy
   */
  kind?: LoadBalancerKind;
  /**
   * The virtual IP address that the load balancers share through VRRP (keepalived). Clients and nodes reach the API at
   * this address. If a cluster has a virtual IP and no load balancer machines, HAProxy and keepalived run on its
   * control-plane nodes. The address must be unused, and in the subnet and IP family of the machines that share it.
   * Required with two load balancer machines. A single load balancer may also have a virtual IP, so that you can add or
   * remove the second machine later. In a cluster without `endpointName`, this address is the cluster's endpoint, and
   * cannot be changed later.
   * @default No virtual IP is used
   */
  virtualAddress?: string;
  /**
   * The VRRP router ID, from 1 to 255. It must differ from the ID of every other VRRP router or load balancer pair on
   * the network. Requires `virtualAddress`. See https://www.rfc-editor.org/rfc/rfc3768#section-5.3.3
   * @default 51
   */
  virtualRouterId?: number;
  /**
   * The name of the network interface that gets the virtual IP, on every machine. Requires `virtualAddress`.
   * @default The interface that has the machine's own address. Its subnet must contain the virtual IP
   */
  interface?: string;
}
