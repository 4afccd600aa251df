import ipaddr from "ipaddr.js";
import { architectureOf } from "../../machine-spec/architecture";
import type { AwsPlacement } from "../../machine-spec/machine";
import { type AwsMachine, type AwsMachinesArgs, type AwsRole, awsDefaults } from "./options";

/** A machine with its role, zone and instance type resolved. */
export interface Placed extends AwsMachine {
  role: AwsRole;
  zone: string;
  instanceType: string;
  /** Whether the machine runs an etcd member. */
  etcd: boolean;
}

/** The key of each role in the options that are given by role. */
export const roleKeys = {
  "control-plane": "controlPlane",
  etcd: "etcd",
  worker: "worker",
  "load-balancer": "loadBalancer",
} as const;

/** Machines without a `zone` are spread over three zones, the minimum that keeps quorum if one zone fails. */
const spread = 3;

/**
 * Returns the machine's `zone`. If that is unset, the number at the end of the short hostname selects one of the first
 * three zones: `cp-1` gets the first zone. Adding machines or appending zones therefore never moves a machine. Returns
 * undefined if the name has no such number.
 */
export function zoneOf(machine: AwsMachine, zones: string[]): string | undefined {
  if (machine.zone !== undefined) return machine.zone;
  const number = /^[^.]*?(\d+)(\.|$)/.exec(machine.name)?.[1];
  const first = zones.slice(0, spread);
  return number === undefined ? undefined : first[(Number(number) + first.length - 1) % first.length];
}

/** Resolves the role, zone and instance type of every machine. */
export function place(args: AwsMachinesArgs): Placed[] {
  const types = { ...awsDefaults.instanceTypes, ...args.instanceTypes };
  const external = (args.etcd ?? []).length > 0;
  const of = (machines: AwsMachine[] | undefined, role: AwsRole, instanceType: string, etcd: boolean) =>
    (machines ?? []).map((machine) => ({
      ...machine,
      role,
      zone: zoneOf(machine, args.zones) ?? args.zones[0],
      instanceType: machine.instanceType ?? instanceType,
      etcd,
    }));
  return [
    ...of(args.controlPlanes, "control-plane", types.controlPlane, !external),
    ...of(args.etcd, "etcd", types.etcd, true),
    ...of(args.workers, "worker", types.worker, false),
    ...of(args.loadBalancers, "load-balancer", types.loadBalancer, false),
  ];
}

/** Returns a machine's instance type, zone and network, which the cluster component uses for validation. */
export function placementOf(args: AwsMachinesArgs, { instanceType, zone }: Placed): AwsPlacement {
  const { cidr = awsDefaults.cidr, privateSubnets } = args.network ?? {};
  // This can run before validation, so `cidr` may be invalid.
  const created = ipaddr.IPv4.isValidCIDR(cidr) ? subnetCidrs(cidr, args.zones.indexOf(zone)).private : "";
  return {
    instanceType,
    architecture: architectureOf(instanceType),
    zone,
    subnet: privateSubnets?.[zone] ?? created,
    vpcCidr: cidr,
    networkLoadBalancer: args.networkLoadBalancer !== undefined,
  };
}

/** The maximum number of zones. The VPC is split into 16 subnets, and each zone needs two. */
export const mostZones = 8;

/**
 * The subnet CIDRs of the zone with the given index. Each is a sixteenth of the VPC. Private subnets are in the lower
 * half of the VPC, and public subnets are in the upper half.
 */
export function subnetCidrs(vpc: string, zone: number): { private: string; public: string } {
  const [network, prefix] = ipaddr.IPv4.parseCIDR(vpc);
  const block = (i: number) => {
    const start = network.toByteArray().reduce((sum, byte) => sum * 256 + byte, 0) + i * 2 ** (32 - prefix - 4);
    return `${[24, 16, 8, 0].map((shift) => Math.floor(start / 2 ** shift) % 256).join(".")}/${prefix + 4}`;
  };
  return { private: block(zone), public: block(mostZones + zone) };
}
