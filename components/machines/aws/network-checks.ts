import { parseCidr } from "../../util/addresses";
import { apiPort, etcdClientPort, etcdPeerPort, kubeletPort, sshPort } from "../../util/ports";
import type { Check } from "../../util/problems";
import { AwsNat, AwsProtocol, AwsScheme } from "./network-options";
import { type AwsMachinesArgs, awsDefaults } from "./options";

/** Validates the VPC, its subnets, the allowed CIDRs and the SSH access path. */
export function networkProblems(args: AwsMachinesArgs, expect: Check): void {
  const { network = {}, bastion, networkLoadBalancer: balancer } = args;
  const cidr = network.cidr ?? awsDefaults.cidr;
  const vpc = parseCidr(cidr);
  expect(
    vpc?.[0].kind() === "ipv4" && vpc[1] >= 16 && vpc[1] <= 24,
    "network.cidr",
    `"${cidr}" cannot be divided into VPC subnets; expected: an IPv4 CIDR with a prefix length from /16 to /24 ` +
      "and no host bits set",
  );
  if (network.vpcId === undefined) newNetwork(args, expect);
  else existingNetwork(args, expect);

  const ranges = {
    apiCidrs: args.apiCidrs ?? [],
    sshCidrs: args.sshCidrs ?? [],
    "bastion.allowedCidrs": bastion?.allowedCidrs ?? [],
  };
  for (const [path, list] of Object.entries(ranges))
    list.forEach((range, i) => {
      expect(
        parseCidr(range)?.[0].kind() === "ipv4",
        `${path}[${i}]`,
        `"${range}" is not a valid IPv4 CIDR; examples: 203.0.113.0/24, 198.51.100.7/32`,
      );
      expect(list.indexOf(range) === i, `${path}[${i}]`, `"${range}" is listed twice; remove the duplicate`);
    });
  expect(
    bastion === undefined || bastion.allowedCidrs.length > 0,
    "bastion.allowedCidrs",
    "is empty, so nobody could connect; expected: the CIDRs that Pulumi and administrators connect from",
  );
  expect(!bastion || !args.proxy, "proxy", "cannot be combined with bastion; remove one of them");
  expect(
    bastion !== undefined || (args.sshCidrs ?? []).length > 0,
    "sshCidrs",
    "is empty and bastion is not set, so SSH cannot reach the machines; expected: the CIDR of ssh.proxy, or of " +
      "the host inside the VPC that runs Pulumi",
  );
  const gatewayless = network.vpcId !== undefined || network.nat === AwsNat.None;
  expect(
    balancer?.scheme !== AwsScheme.InternetFacing || !gatewayless || (args.apiCidrs ?? []).length > 0,
    "apiCidrs",
    "is empty, but the load balancer is internet-facing and kubeadm-ha creates no NAT gateway; expected: the public " +
      "CIDRs from which the machines reach the load balancer",
  );
  podNetworkProblems(args, expect);
}

/**
 * Ports that have their own security group rules, regardless of the pod network:
 * https://kubernetes.io/docs/reference/networking/ports-and-protocols/
 */
const ownPorts = [sshPort, etcdClientPort, etcdPeerPort, apiPort, kubeletPort];

function podNetworkProblems({ podNetwork = [] }: AwsMachinesArgs, expect: Check): void {
  const known = podNetwork.map(({ protocol, port }) => `${protocol} ${port}`);
  podNetwork.forEach(({ protocol, port }, i) => {
    expect(port >= 1 && port <= 65535, `podNetwork[${i}].port`, `${port} is not a valid port; allowed: 1 to 65535`);
    expect(known.indexOf(known[i]) === i, `podNetwork[${i}]`, `${known[i]} is listed twice; remove the duplicate`);
    expect(
      protocol !== AwsProtocol.Tcp || !ownPorts.includes(port),
      `podNetwork[${i}].port`,
      `${port} is an SSH, etcd or Kubernetes port, which already has its own rules; remove this entry`,
    );
  });
}

function newNetwork({ network = {} }: AwsMachinesArgs, expect: Check): void {
  for (const side of ["privateSubnets", "publicSubnets"] as const)
    expect(
      network[side] === undefined,
      `network.${side}`,
      "applies only to an existing VPC; set network.vpcId, or remove the subnets",
    );
}

function existingNetwork(args: AwsMachinesArgs, expect: Check): void {
  const { network = {}, zones } = args;
  expect(
    /^vpc-[0-9a-f]{8,17}$/.test(network.vpcId ?? ""),
    "network.vpcId",
    `"${network.vpcId}" is not a VPC ID; example: vpc-0123456789abcdef0`,
  );
  expect(network.cidr !== undefined, "network.cidr", "missing; expected: the CIDR of the existing VPC");
  expect(
    network.nat === undefined,
    "network.nat",
    "cannot be set for an existing VPC, which must provide its own outbound access; remove it",
  );
  const facing = args.networkLoadBalancer?.scheme === AwsScheme.InternetFacing;
  const needed = {
    privateSubnets: zones,
    publicSubnets: facing ? zones : args.bastion ? [args.bastion.zone ?? zones[0]] : [],
  };
  for (const [side, wanted] of Object.entries(needed)) {
    const given = network[side as keyof typeof needed] ?? {};
    for (const zone of wanted.filter((each) => given[each] === undefined))
      expect(
        false,
        `network.${side}.${zone}`,
        "missing; expected: the ID of a subnet in this zone, such as subnet-0123456789abcdef0",
      );
    for (const [zone, id] of Object.entries(given)) {
      expect(zones.includes(zone), `network.${side}.${zone}`, `is not listed in zones; allowed: ${zones.join(", ")}`);
      expect(
        /^subnet-[0-9a-f]{8,17}$/.test(id),
        `network.${side}.${zone}`,
        `"${id}" is not a subnet ID; example: subnet-0123456789abcdef0`,
      );
    }
  }
}
