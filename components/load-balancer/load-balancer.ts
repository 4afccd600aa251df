import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, clusterAddresses, instanceOf, type MachineArgs } from "../machines/machine";
import { changeToken } from "../remote/change-token";
import { childOptions, runOn } from "../remote/run-on";
import type { Removal, Removals } from "../remote/run-on-delete";
import { socketAddress } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { apiPort } from "../util/ports";
import { proxyFiles } from "../util/proxy";
import { urnOf } from "../util/sdk-internals";
import type { LoadBalancersArgs } from "./args";
import type { Backend } from "./backend";
import { decommission } from "./decommission";
import { downState, haproxyConfig } from "./haproxy";
import { keepalivedConfig } from "./keepalived";
import { nginxConfig } from "./nginx";
import { LoadBalancerKind } from "./options";
import { VirtualAddress } from "./virtual-address";

/** The arguments of {@link LoadBalancer}. */
interface LoadBalancerArgs extends Omit<LoadBalancersArgs, "machines"> {
  /** The machine that it runs on. */
  machine: MachineArgs;
  /** The other machines that share the virtual address. */
  peers: MachineArgs[];
  /**
   * Another value each time that the settings were others, whatever became of that run: one that failed may have begun.
   */
  settings: pulumi.Input<string>;
  /** Registers the machine's removal. */
  removals: Removals;
}

/** A load balancer in front of the API servers. It needs no API server to come up. */
class LoadBalancer extends pulumi.ComponentResource {
  /** Known in a preview, and yet only there once the machine runs it as configured. */
  readonly configured: pulumi.Output<string>;
  /** Stops the load balancer when its machine is removed, unless the machine shares an address or is deleted too. */
  readonly leave?: Removal;

  constructor(name: string, args: LoadBalancerArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, kind = LoadBalancerKind.HaProxy, virtualAddress, removals } = args;
    const names = args.controlPlanes.map(({ name }) => name);
    super(
      "kubeadm-ha:index:LoadBalancer",
      name,
      { machine: machine.name, kind, backends: names, virtualAddress },
      withOldType(opts, "kubeadm-ha:load-balancer:LoadBalancer"),
    );
    const backends = clusterAddresses(args.controlPlanes);
    const address = virtualAddress === undefined ? [] : [virtualAddress];
    const owner = pulumi.all([machine.name, instanceOf(machine), virtualAddress ?? "", urnOf(this)]);
    const configure = runOn(
      "configureBalancer",
      name,
      {
        machine,
        args: [kind, names.join(","), ...address, ...(virtualAddress && args.interface ? [args.interface] : [])],
        input: {
          ...configOf[kind](backends),
          owner: owner.apply((words) => words.map((word) => `${word}\n`).join("")),
          "ca.crt": args.caCertificate,
          ...proxyFiles(args.proxy),
          ...(args.timeSync === false ? { "no-time-sync": "" } : {}),
          ...(virtualAddress === undefined ? {} : virtualRouter(virtualAddress, args)),
        },
        deadline: 600,
        also: [args.settings],
      },
      childOptions(this, opts),
    );
    this.configured = configure.urn;
    // A machine that shares an address has its removal in virtual-address.ts.
    const owned = { machine, component: urnOf(this), removals };
    if (virtualAddress === undefined && machine.disposable) removals.withoutRemoval("removeBalancer", machine);
    else if (virtualAddress === undefined)
      this.leave = decommission(name, owned, { parent: this, dependsOn: configure });
    this.registerOutputs();
  }
}

/** What {@link createBalancers} makes. */
export interface Balancers {
  /** One for each machine. */
  loadBalancers: LoadBalancer[];
  /** What they have in common, where they share an address. They give that up when this goes. */
  shared?: VirtualAddress;
  /** What stops them when their machines are removed. */
  leaves: Removal[];
}

/** All load balancers of a cluster, and what they have in common. */
export function createBalancers(
  name: string,
  args: LoadBalancersArgs & Pick<LoadBalancerArgs, "removals">,
  opts: pulumi.ComponentResourceOptions,
): Balancers {
  const { machines, virtualAddress, ...rest } = args;
  const shared =
    virtualAddress === undefined
      ? undefined
      : new VirtualAddress(`${name}-virtual-address`, { address: virtualAddress, machines }, opts);
  const settings = machines.length === 0 ? "" : changeToken("balancerSettings", name, settingsOf(args), opts);
  const loadBalancers = machines.map((machine) => {
    const peers = machines.filter((other) => other !== machine);
    const balancer = { ...rest, virtualAddress, machine, peers, settings };
    return new LoadBalancer(`${name}-${machine.name}`, balancer, opts);
  });
  const leaves = loadBalancers.flatMap(
    (loadBalancer, i) => shared?.onRemoval(machines[i], loadBalancer, args.removals) ?? loadBalancer.leave ?? [],
  );
  return { loadBalancers, shared, leaves };
}

/**
 * What a load balancer that is started with it does another way; and which machines they are, for one whose place is
 * given back to it after a run that failed may have been let go of by then.
 */
function settingsOf(args: LoadBalancersArgs): pulumi.Input<string>[] {
  const { kind = LoadBalancerKind.HaProxy, virtualAddress = "", controlPlanes, machines } = args;
  const backends = clusterAddresses(controlPlanes).apply((list) => list.map(({ address }) => address).join(","));
  return [kind, virtualAddress, backends, ...machines.map(instanceOf)];
}

/** Where clients reach the API through load balancers, as `host:port`: MACHINE is the first, or the only one. */
export function endpointAt(machine: MachineArgs, virtualAddress?: string): pulumi.Output<string> {
  return pulumi.output(virtualAddress ?? clusterAddress(machine)).apply((address) => socketAddress(address, apiPort));
}

/** What keepalived asks on the machine; it is placed there, and not part of the step. */
const checkScript = readFileSync(join(__dirname, "check.sh"), "utf8");

type Files = Record<string, pulumi.Input<string>>;

const configOf: Record<LoadBalancerKind, (backends: pulumi.Output<Backend[]>) => Files> = {
  haproxy: (backends) => ({ "haproxy.cfg": backends.apply(haproxyConfig), "down-state": backends.apply(downState) }),
  nginx: (backends) => ({ "nginx.conf": backends.apply(nginxConfig) }),
};

function virtualRouter(virtualAddress: string, args: LoadBalancerArgs): Files {
  const { machine, peers, virtualRouterId = 51 } = args;
  const address = pulumi.output(clusterAddress(machine));
  return {
    address: address.apply((text) => `${text}\n`),
    "check.sh": checkScript,
    "keepalived.conf": pulumi
      .all([address, pulumi.all(peers.map(clusterAddress))])
      .apply(([address, peers]) => keepalivedConfig({ address, peers, virtualAddress, virtualRouterId })),
  };
}
