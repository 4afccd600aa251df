// The private network, the firewall, and a load balancer for the Kubernetes API.
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";

const config = new pulumi.Config();

export const location = "fsn1";

// This range must not overlap the pod and Service CIDRs. cloud-config.yaml also names it.
const network = new hcloud.Network("prod", { ipRange: "10.0.0.0/16" });

export const subnet = new hcloud.NetworkSubnet("prod", {
  // Pulumi's IDs are strings, but many inputs of this provider are numbers.
  networkId: network.id.apply(Number),
  type: "cloud",
  networkZone: "eu-central",
  ipRange: "10.0.0.0/16",
});

// The firewall filters only the servers' public interfaces. It applies neither to the private network, on which the
// nodes reach each other, nor to the load balancer.
export const firewall = new hcloud.Firewall("prod", {
  rules: [
    {
      direction: "in",
      protocol: "tcp",
      port: "22",
      sourceIps: config.requireObject<string[]>("allowedCidrs"),
    },
  ],
});

export const balancer = new hcloud.LoadBalancer("api", { loadBalancerType: "lb11", location });

export const balancerNetwork = new hcloud.LoadBalancerNetwork("api", {
  loadBalancerId: balancer.id.apply(Number),
  subnetId: subnet.id,
  ip: "10.0.0.10",
  // The whole internet can reach the API. For a private API, set this to false, remove kubeconfigEndpoint from
  // index.ts, and reach 10.0.0.10 through a VPN or an SSH tunnel.
  enablePublicInterface: true,
});

export const balancerService = new hcloud.LoadBalancerService("api", {
  loadBalancerId: balancer.id,
  // The API servers terminate TLS themselves, because clients authenticate with certificates.
  protocol: "tcp",
  listenPort: 6443,
  destinationPort: 6443,
  // A TCP check would also pass for an API server that is starting or shutting down.
  healthCheck: {
    protocol: "http",
    port: 6443,
    interval: 3,
    timeout: 2,
    retries: 2,
    http: { path: "/readyz", tls: true, statusCodes: ["200"] },
  },
});

export const balancerTarget = new hcloud.LoadBalancerTarget(
  "api",
  {
    loadBalancerId: balancer.id.apply(Number),
    // A label also selects a replaced server. It applies to all servers of the Hetzner project.
    type: "label_selector",
    labelSelector: "group=prod-control",
    usePrivateIp: true,
  },
  // usePrivateIp fails until the load balancer is in the network.
  { dependsOn: balancerNetwork },
);
