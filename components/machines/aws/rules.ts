import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort, sshPort } from "../../util/ports";
import { type AwsPodNetwork, AwsScheme } from "./network-options";
import { type AwsMachinesArgs, type AwsRole, awsDefaults } from "./options";

/** The security groups. */
export type Group = AwsRole | "network-load-balancer" | "bastion";

/** A security group rule. */
export interface Rule {
  /** The source: a group, a CIDR, or a named public address (`nat:<zone>` or `bastion:address`). */
  from: string;
  /** The destination: a group or a CIDR. */
  to: string;
  /** `-1` means all protocols and all ports. */
  protocol: "tcp" | "udp" | "-1";
  /** The first port of the range. */
  first: number;
  /** The last port of the range. */
  last: number;
  /** The rule's purpose, which is stored in its `Name` tag. */
  why: string;
}

/** The settings from which the security group rules are derived. */
export interface RulePlan {
  /** The security groups that this cluster needs. */
  groups: Group[];
  /** Whether etcd runs on the control-plane nodes. */
  stacked: boolean;
  /** The CIDRs of the Kubernetes API's clients. */
  clients: string[];
  /**
   * Whether the Network Load Balancer has public addresses. A rule that refers to a security group matches only private
   * addresses. An internet-facing load balancer therefore needs rules for its clients' public addresses, and the
   * bastion needs an egress rule to any address.
   */
  internetFacing: boolean;
  /** The zones that have a NAT gateway. */
  nats: string[];
  /** The CIDRs that may connect to the bastion. */
  bastionClients: string[];
  /** The CIDRs that may connect to the machines' SSH port. */
  sshCidrs: string[];
  podNetwork: AwsPodNetwork[];
}

const everywhere = "0.0.0.0/0";
/** The name that rules use for the bastion's public address. */
export const bastionAddress = "bastion:address";
const roles: Group[] = ["control-plane", "etcd", "worker", "load-balancer"];

/** The ingress rules of all groups. All other inbound traffic is denied. */
export function ingressRules(plan: RulePlan): Rule[] {
  const has = (group: string) => plan.groups.includes(group as Group) || /[/:]/.test(group);
  const rules: Rule[] = [];
  const allow = (to: Group, from: string[], protocol: "tcp" | "udp", ports: [number, number], why: string) => {
    for (const source of from)
      if (has(to) && has(source)) rules.push({ from: source, to, protocol, first: ports[0], last: ports[1], why });
  };
  const tcp = (to: Group, from: string[], port: number, why: string) => allow(to, from, "tcp", [port, port], why);
  const nodes: Group[] = ["control-plane", "worker"];

  for (const front of ["network-load-balancer", "load-balancer"] as const) {
    tcp(front, plan.clients, apiPort, "Kubernetes API");
    if (front === "load-balancer" || !plan.internetFacing) tcp(front, [...nodes, "bastion"], apiPort, "Kubernetes API");
    tcp("control-plane", [front], apiPort, "Kubernetes API and its health");
  }
  // Users who run their own load balancer list it in `apiCidrs`, so let those CIDRs reach the API servers directly.
  if (!has("network-load-balancer") && !has("load-balancer"))
    tcp("control-plane", plan.clients, apiPort, "Kubernetes API");
  if (plan.internetFacing) {
    const nats = plan.nats.map((zone) => `nat:${zone}`);
    tcp("network-load-balancer", nats, apiPort, "Kubernetes API for the machines");
    if (has("bastion")) tcp("network-load-balancer", [bastionAddress], apiPort, "Kubernetes API");
  }
  tcp("control-plane", nodes, apiPort, "Kubernetes API by its Service");
  if (plan.stacked)
    allow("control-plane", ["control-plane"], "tcp", [etcdClientPort, etcdPeerPort], "etcd clients and peers");
  tcp("etcd", ["control-plane"], etcdClientPort, "etcd clients");
  allow("etcd", ["etcd"], "tcp", [etcdClientPort, etcdPeerPort], "etcd clients and peers");
  for (const node of nodes) {
    tcp(node, nodes, kubeletPort, "kubelet");
    for (const { protocol, port } of plan.podNetwork) allow(node, nodes, protocol, [port, port], "pod network");
  }
  for (const role of roles) tcp(role, ["bastion", ...plan.sshCidrs], sshPort, "SSH");
  tcp("bastion", plan.bastionClients, sshPort, "SSH");
  return rules;
}

/**
 * The egress rules of all groups. Machines may connect anywhere, because they need images, packages and the AWS APIs.
 * The Network Load Balancer and the bastion may connect only to the ports that they need.
 */
export function egressRules(plan: RulePlan): Rule[] {
  const rules: Rule[] = [];
  const allow = (from: Group, to: string[], port: number, why: string) => {
    for (const target of to)
      if (plan.groups.includes(from) && (plan.groups.includes(target as Group) || target === everywhere))
        rules.push({ from, to: target, protocol: "tcp", first: port, last: port, why });
  };
  for (const role of roles.filter((group) => plan.groups.includes(group)))
    rules.push({ from: role, to: everywhere, protocol: "-1", first: 0, last: 65535, why: "packages, images, AWS" });
  allow("network-load-balancer", ["control-plane"], apiPort, "Kubernetes API and its health");
  allow("bastion", roles, sshPort, "SSH");
  allow(
    "bastion",
    plan.internetFacing ? [everywhere] : ["network-load-balancer", "load-balancer"],
    apiPort,
    "Kubernetes API",
  );
  for (const port of [80, 443]) allow("bastion", [everywhere], port, "updates");
  return rules;
}

/** Derives the rule settings from the arguments of AwsMachines. `nats` lists the zones that have a NAT gateway. */
export function rulePlan(args: AwsMachinesArgs, nats: string[]): RulePlan {
  const { networkLoadBalancer: balancer, bastion } = args;
  const some = (list: unknown[] | undefined, group: Group) => (list?.length ? [group] : []);
  return {
    groups: [
      "control-plane",
      ...some(args.etcd, "etcd"),
      ...some(args.workers, "worker"),
      ...some(args.loadBalancers, "load-balancer"),
      ...(balancer ? (["network-load-balancer"] as const) : []),
      ...(bastion ? (["bastion"] as const) : []),
    ],
    stacked: !args.etcd?.length,
    clients: args.apiCidrs ?? [],
    internetFacing: balancer?.scheme === AwsScheme.InternetFacing,
    nats,
    bastionClients: bastion?.allowedCidrs ?? [],
    sshCidrs: args.sshCidrs ?? [],
    podNetwork: args.podNetwork ?? awsDefaults.podNetwork,
  };
}
