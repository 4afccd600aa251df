import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, type MachineArgs } from "../machines/machine";
import { childOptions, runOn } from "../remote/run-on";
import { isIp } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { type ProxyOptions, proxyFiles } from "../util/proxy";

/** What a machine is prepared for: a node of the cluster, or etcd and nothing else. */
export const HostRole = { Node: "node", Etcd: "etcd" } as const;
export type HostRole = (typeof HostRole)[keyof typeof HostRole];

/** The arguments of {@link Host}. */
export interface HostArgs {
  /** The machine. */
  machine: MachineArgs;
  /**
   * What it is prepared for.
   * @default HostRole.Node
   */
  role?: HostRole;
  /**
   * How software comes to it: `bundle`, `packages`, `archive` or `preinstalled`. With packages and archive a time
   * service may be installed; preinstalled leaves swap to the machine's owner.
   */
  way: string;
  /**
   * The proxies by which it reaches its distribution's packages.
   * @default none
   */
  proxy?: ProxyOptions;
  /**
   * Whether to wait until its clock is synchronised, and to refuse a clock that nothing synchronises.
   * @default true
   */
  timeSync?: boolean;
  /**
   * Whether swap may be on where the machine is a container, which has its host's.
   * @default false
   */
  swapInContainers?: boolean;
  /**
   * Whether SELinux may be set to permissive for good; false refuses a machine where it enforces.
   * @default nobody looks
   */
  selinuxPermissive?: boolean;
  /**
   * A name that it has to find an address for: what the cluster is reached by.
   * @default none
   */
  looksUp?: pulumi.Input<string>;
  /**
   * What the machine's role needs of its network.
   * @default nothing is checked
   */
  network?: HostNetwork;
}

/** What a machine's network has to allow before it joins. Its cluster addresses are checked too. */
export interface HostNetwork {
  /** The ports that its firewall has to accept, such as `6443/tcp`. */
  ports: string[];
  /**
   * The pod CIDRs of flannel, which needs br_netfilter and a firewall that forwards them.
   * @default flannel does not run there
   */
  flannelCidrs?: string;
}

/**
 * The operating system of a machine, as its role needs it. Knows nothing of a cluster, nor of a version of Kubernetes.
 */
export class Host extends pulumi.ComponentResource {
  constructor(name: string, args: HostArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, role = HostRole.Node, way } = args;
    super(
      "kubeadm-ha:index:Host",
      name,
      { machine: machine.name, role, zone: machine.zone },
      withOldType(opts, "kubeadm-ha:host:Host"),
    );
    runOn(
      "prepareHost",
      name,
      {
        machine,
        args: [role, way],
        input: hostInput(args, role),
        untracked: args.network && networkFiles(machine, args.network),
        deadline: 900,
      },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}

/** A node that others reach by IPv6 forwards it; one alone that has it for SSH does not. */
function hostInput(args: HostArgs, role: HostRole): pulumi.Input<Record<string, string>> {
  const { machine, looksUp } = args;
  if (role !== HostRole.Node) return hostFiles(args);
  return pulumi.all([looksUp, clusterAddress(machine), machine.secondAddress]).apply(([name, ...addresses]) => ({
    ...hostFiles(args),
    ...(name === undefined ? {} : { "looks-up": `${name}\n` }),
    ...(addresses.some((address) => address?.includes(":")) ? { ipv6: "" } : {}),
  }));
}

function networkFiles(
  machine: MachineArgs,
  { ports, flannelCidrs }: HostNetwork,
): pulumi.Output<Record<string, string>> {
  return pulumi.all([clusterAddress(machine), machine.secondAddress]).apply((all): Record<string, string> => {
    // etcd behind a DNS name listens on every address.
    const addresses = all.filter((address) => address !== undefined && isIp(address));
    return {
      ports: ports.join(" "),
      ...(addresses.length === 0 ? {} : { addresses: addresses.join("\n") }),
      ...(flannelCidrs === undefined ? {} : { "flannel-cidrs": flannelCidrs }),
    };
  });
}

function hostFiles(args: HostArgs): Record<string, string> {
  const { proxy, timeSync = true, swapInContainers, selinuxPermissive } = args;
  return {
    ...proxyFiles(proxy),
    ...(timeSync ? {} : { "no-time-sync": "" }),
    ...(swapInContainers ? { "swap-in-containers": "" } : {}),
    ...(selinuxPermissive === undefined ? {} : { selinux: selinuxPermissive ? "permit" : "refuse" }),
  };
}
