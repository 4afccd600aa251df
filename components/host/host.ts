import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, type MachineArgs } from "../machine-spec/machine";
import { childOptions, runOn } from "../remote/run-on";
import type { ManagedMachine } from "../remote/takeovers";
import { isIp } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { type ProxyOptions, proxyFiles } from "../util/proxy";

/** Whether a machine becomes a Kubernetes node or a member of an external etcd. */
export const HostRole = { Node: "node", Etcd: "etcd" } as const;
export type HostRole = (typeof HostRole)[keyof typeof HostRole];

export interface HostArgs extends HostSettings {
  machine: ManagedMachine;
}

/** The arguments that all machines of a role share. `Text` is `string` if no value is an Output. */
export interface HostSettings<Text = pulumi.Input<string>> {
  /** @default HostRole.Node */
  role?: HostRole;
  /**
   * The install mode: `bundle`, `packages`, `archive` or `preinstalled`. With `packages` and `archive`, a missing time
   * synchronization service is installed. With `preinstalled`, swap is checked but not disabled.
   */
  installMode: string;
  /** The proxies for the distribution's package repositories. */
  proxy?: ProxyOptions;
  /**
   * Whether to wait for the clock to be synchronized, and to fail if no service synchronizes it.
   * @default true
   */
  timeSync?: boolean;
  /** Allows swap if the machine is a container, which shares the swap of its host. */
  swapInContainers?: boolean;
  /** Whether the kubelet is configured to run with swap, which is then neither checked nor disabled. */
  keepSwap?: boolean;
  /** Whether the kubelet requires its kernel settings instead of setting them. */
  protectKernelDefaults?: boolean;
  /**
   * What to do if SELinux is enforcing: true sets it to permissive permanently, and false fails. If unset, SELinux is
   * not checked.
   */
  selinuxPermissive?: boolean;
  /** The distribution packages that the user has requested. */
  extraPackages?: string[];
  /** The DNS name of the API endpoint. The machine must be able to resolve it. */
  looksUp?: Text;
  /** If unset, the machine's firewall, addresses and resources are not checked. */
  requirements?: HostRequirements<Text>;
}

/** The requirements that are checked before a machine joins the cluster. */
export interface HostRequirements<Text = pulumi.Input<string>> {
  /** The ports that must be open, such as `6443/tcp`. */
  ports: string[];
  /** The pod CIDRs that the firewall must forward. Set only for flannel, which also requires br_netfilter. */
  flannelCidrs?: string;
  /** The cluster's CIDRs and the hosts that must be outside them, in the format of host/overlaps.sh. */
  ranges?: Text;
  /** The addresses of the machines that share a virtual IP through VRRP. Unset if this machine is not one of them. */
  vrrpAddresses?: Text[];
  /** The names of the kubeadm preflight checks that the machine must pass, such as `NumCPU` and `Port-10250`. */
  kubeadmChecks?: string[];
}

/** Prepares the operating system of a machine for its role. Independent of the cluster and the Kubernetes version. */
export class Host extends pulumi.ComponentResource {
  constructor(name: string, args: HostArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, role = HostRole.Node, installMode } = args;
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
        args: [role, installMode],
        input: hostInput(args, role),
        untracked: args.requirements && preflightInput(machine, args.requirements),
        // A package may compile a kernel module.
        deadline: args.extraPackages?.length ? 3600 : 900,
      },
      childOptions(this, opts),
    );
    this.registerOutputs();
  }
}

function hostInput({ machine, ...settings }: HostArgs, role: HostRole): pulumi.Input<Record<string, string>> {
  if (role !== HostRole.Node) return hostFiles(settings);
  return pulumi
    .all([settings.looksUp, clusterAddress(machine), machine.secondAddress])
    .apply(([looksUp, ...addresses]) => hostFiles(settings, { looksUp, addresses }));
}

function preflightInput(machine: MachineArgs, requirements: HostRequirements): pulumi.Output<Record<string, string>> {
  const { ranges, vrrpAddresses = [] } = requirements;
  return pulumi
    .all([machine.address, clusterAddress(machine), machine.secondAddress, ranges, ...vrrpAddresses])
    .apply(([sshAddress, address, second, ranges, ...vrrpAddresses]) =>
      preflightFiles([address, second], { ...requirements, ranges, vrrpAddresses }, sshAddress),
    );
}

/** Returns the input files of host/preflight.sh for a machine with the addresses `own`. */
export function preflightFiles(
  own: (string | undefined)[],
  { ports, flannelCidrs, ranges, kubeadmChecks, vrrpAddresses = [] }: HostRequirements<string | undefined>,
  sshAddress?: string,
): Record<string, string> {
  // An etcd member whose address is a DNS name listens on all addresses, so there is nothing to check.
  const addresses = own.filter((address) => address !== undefined && isIp(address));
  const peers = vrrpAddresses.filter((address) => !own.includes(address));
  return {
    ports: ports.join(" "),
    ...(addresses.length === 0 ? {} : { addresses: addresses.join("\n") }),
    ...(sshAddress === undefined ? {} : { "ssh-address": sshAddress }),
    ...(flannelCidrs === undefined ? {} : { "flannel-cidrs": flannelCidrs }),
    ...(ranges === undefined ? {} : { ranges }),
    ...(kubeadmChecks === undefined ? {} : { "kubeadm-checks": kubeadmChecks.join("\n") }),
    ...(peers.length === 0 ? {} : { "vrrp-peers": peers.join(" ") }),
  };
}

/**
 * Returns the input files of host/prepare.sh. Only a node has the second argument. The file `ipv6` enables IPv6
 * forwarding. It is added only if the node uses an IPv6 address for cluster traffic, and not just for SSH.
 */
export function hostFiles(
  settings: HostSettings,
  { looksUp, addresses = [] }: { looksUp?: string; addresses?: (string | undefined)[] } = {},
): Record<string, string> {
  const { proxy, timeSync = true, swapInContainers, keepSwap, protectKernelDefaults, selinuxPermissive } = settings;
  const packages = [...new Set(settings.extraPackages)].sort();
  return {
    ...proxyFiles(proxy),
    ...(timeSync ? {} : { "no-time-sync": "" }),
    ...(swapInContainers ? { "swap-in-containers": "" } : {}),
    ...(keepSwap ? { "keep-swap": "" } : {}),
    ...(protectKernelDefaults ? { "protect-kernel-defaults": "" } : {}),
    ...(selinuxPermissive === undefined ? {} : { selinux: selinuxPermissive ? "permit" : "refuse" }),
    ...(packages.length === 0 ? {} : { "extra-packages": packages.join("\n") }),
    ...(looksUp === undefined ? {} : { "looks-up": `${looksUp}\n` }),
    ...(addresses.some((address) => address?.includes(":")) ? { ipv6: "" } : {}),
  };
}
