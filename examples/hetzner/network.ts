// The private network, the firewall, and a public load balancer for the API.
import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";

const sourceIps = new pulumi.Config().requireObject<string[]>("allowedCidrs");
const ipRange = "10.0.0.0/16";
export const location = "fsn1";
const networkId = new hcloud.Network("prod", { ipRange }).id.apply(Number);
export const subnet = new hcloud.NetworkSubnet("prod", {
  networkId,
  ipRange,
  type: "cloud",
  networkZone: "eu-central",
});
// Hetzner's firewalls do not filter the private network.
const ssh = { direction: "in", protocol: "tcp", port: "22", sourceIps };
export const firewallIds = [new hcloud.Firewall("prod", { rules: [ssh] }).id.apply(Number)];

export const balancer = new hcloud.LoadBalancer("api", { loadBalancerType: "lb11", location });
const loadBalancerId = balancer.id.apply(Number);
const attached = new hcloud.LoadBalancerNetwork("api", { loadBalancerId, subnetId: subnet.id, ip: "10.0.0.10" });
const http = { path: "/readyz", tls: true };
const healthCheck = { protocol: "http", port: 6443, interval: 3, timeout: 2, retries: 2, http };
const listener = { protocol: "tcp", listenPort: 6443, destinationPort: 6443, healthCheck };
const service = new hcloud.LoadBalancerService("api", { loadBalancerId: balancer.id, ...listener });
const servers = { type: "label_selector", labelSelector: "group=prod-control", usePrivateIp: true };
const target = new hcloud.LoadBalancerTarget("api", { loadBalancerId, ...servers }, { dependsOn: attached });
export const endpoint = pulumi.interpolate`${attached.ip}:6443`;
export const dependsOn = [service, target];
