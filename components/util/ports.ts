/** The Kubernetes API port, on both the load balancer and the API servers. */
export const apiPort = 6443;

export const etcdClientPort = 2379;

export const etcdPeerPort = 2380;

/** etcd's metrics and health endpoints. They listen on loopback only. */
export const etcdMetricsPort = 2381;

export const kubeletPort = 10250;

export const controllerManagerPort = 10257;

export const schedulerPort = 10259;

/** The UDP port of flannel's VXLAN tunnels. */
export const vxlanPort = 8472;

/** The default SSH port. A machine can override it. */
export const sshPort = 22;

/** The load balancer's statistics page. It listens on loopback only. */
export const statsPort = 8404;

/** The loopback port on which keepalived checks the load balancer. It forwards to the API servers without logging. */
export const checkPort = 8405;

/** The cluster's endpoint with `loadBalancer.nodeLocal`. The proxy on each node listens there. */
export const nodeLocalEndpoint = "127.0.0.1:7445";
