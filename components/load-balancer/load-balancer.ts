import * as pulumi from "@pulumi/pulumi";
import { clusterAddress, clusterAddresses, instanceOf, type MachineArgs } from "../machine-spec/machine";
import { changeToken } from "../remote/change-token";
import { codeRevision } from "../remote/installed-scripts";
import { childOptions, runOn } from "../remote/run-on";
import type { Removal, Removals } from "../remote/run-on-delete";
import type { ManagedMachine } from "../remote/takeovers";
import { socketAddress } from "../util/addresses";
import { withOldType } from "../util/aliases";
import { apiPort } from "../util/ports";
import { urnOf } from "../util/sdk-internals";
import type { LoadBalancersArgs } from "./args";
import { decommission } from "./decommission";
import { type BalancerValues, balancerFiles, balancerScripts } from "./files";
import { LoadBalancerKind } from "./options";
import { VirtualAddress } from "./virtual-address";

interface LoadBalancerArgs extends Omit<LoadBalancersArgs, "machines"> {
  machine: ManagedMachine;
  /** The other machines that share the virtual IP. */
  peers: ManagedMachine[];
  /**
   * A trigger that changes whenever the load balancer settings change. It also changes when a failed update is
   * reverted, because the failed update may have reconfigured the machine.
   */
  settings: pulumi.Input<string>;
  /** Whether the machine is a control-plane node. The removal of that node then also stops the load balancer. */
  colocated?: boolean;
  removals: Removals;
  /** Replaces the stack's name in the URN that is written to the machine, so that renaming the stack reruns nothing. */
  ownerStack?: string;
}

/** The load balancer on one machine. It starts even if no API server is running. */
class LoadBalancer extends pulumi.ComponentResource {
  /** Resolves after the load balancer runs with its configuration. The value is also known in a preview. */
  readonly configured: pulumi.Output<string>;
  /**
   * The resource whose deletion stops the load balancer. Unset if there is a virtual IP or the machine is disposable.
   */
  readonly leave?: Removal;
  /** The URN that identifies this component on the machine. */
  readonly owner: Promise<string>;

  constructor(name: string, args: LoadBalancerArgs, opts?: pulumi.ComponentResourceOptions) {
    const { machine, kind = LoadBalancerKind.HaProxy, virtualAddress, removals } = args;
    const names = args.controlPlanes.map(({ name }) => name);
    super(
      "kubeadm-ha:index:LoadBalancer",
      name,
      { machine: machine.name, kind, backends: names, virtualAddress },
      withOldType(opts, "kubeadm-ha:load-balancer:LoadBalancer"),
    );
    const address = virtualAddress === undefined ? [] : [virtualAddress];
    const { ownerStack } = args;
    this.owner = urnOf(this).then((urn) =>
      ownerStack ? urn.replace(/^urn:pulumi:[^:]+/, `urn:pulumi:${ownerStack}`) : urn,
    );
    const scripts = balancerScripts(args);
    const configure = runOn(
      "configureBalancer",
      name,
      {
        machine,
        args: [kind, names.join(","), ...address, ...(virtualAddress && args.interface ? [args.interface] : [])],
        input: resolveValues(args, this.owner).apply((values) => balancerFiles(args, values)),
        deadline: 600,
        installs: scripts,
        also: [args.settings, ...(virtualAddress === undefined ? [] : [codeRevision(scripts)])],
      },
      childOptions(this, opts),
    );
    this.configured = configure.urn;
    // With a virtual IP, virtual-address.ts creates the resource that stops the load balancer on deletion.
    const owned = { machine, component: this.owner, removals };
    if (virtualAddress === undefined && machine.disposable) removals.withoutRemoval("removeBalancer", machine);
    else if (virtualAddress === undefined)
      this.leave = decommission(name, owned, { parent: this, dependsOn: configure });
    this.registerOutputs();
  }
}

function resolveValues(args: LoadBalancerArgs, owner: Promise<string>): pulumi.Output<BalancerValues> {
  const { machine, peers, virtualAddress, colocated, caCertificate } = args;
  return pulumi.output({
    backends: clusterAddresses(args.controlPlanes),
    caCertificate,
    owner: colocated ? undefined : [machine.name, instanceOf(machine), virtualAddress ?? "", owner],
    // Without a virtual IP, the step must not depend on the resources that provide these addresses.
    router:
      virtualAddress === undefined ? undefined : { address: clusterAddress(machine), peers: peers.map(clusterAddress) },
  });
}

interface BalancersArgs extends LoadBalancersArgs {
  machines: ManagedMachine[];
  removals: Removals;
}

export interface Balancers {
  loadBalancers: LoadBalancer[];
  /** The virtual IP, if one is configured. The machines release it when this component is deleted. */
  shared?: VirtualAddress;
  /** The resources that stop the load balancers when their machines are removed. */
  leaves: Removal[];
}

/** Creates the load balancers of a cluster, and their virtual IP if one is configured. */
export function createBalancers(
  name: string,
  args: BalancersArgs & Pick<LoadBalancerArgs, "ownerStack">,
  opts: pulumi.ComponentResourceOptions,
): Balancers {
  const { machines, virtualAddress, ...rest } = args;
  const shared =
    virtualAddress === undefined
      ? undefined
      : new VirtualAddress(`${name}-virtual-address`, { address: virtualAddress, machines }, opts);
  const settings = machines.length === 0 ? "" : changeToken("balancerSettings", name, listTriggers(args), opts);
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
 * Creates a load balancer on each control-plane node. `prepared` has one resource for each node, after which packages
 * can be installed on that node.
 */
export function createColocatedBalancers(
  name: string,
  args: Omit<BalancersArgs, "controlPlanes"> & { prepared: pulumi.Resource[] },
  opts: pulumi.ComponentResourceOptions,
): Balancers {
  const { machines, prepared } = args;
  const common = { ...args, controlPlanes: machines, colocated: true };
  const settings = changeToken("balancerSettings", name, listTriggers(common), opts);
  const loadBalancers = machines.map((machine, i) => {
    const balancer = { ...common, machine, peers: machines.filter((other) => other !== machine), settings };
    return new LoadBalancer(`${name}-${machine.name}`, balancer, { ...opts, dependsOn: prepared[i] });
  });
  return { loadBalancers, leaves: [] };
}

/**
 * The values whose change reconfigures the load balancers. They include the machines' instance IDs, because a failed
 * update may have stopped the load balancer on a removed machine. If the user adds it back, it must be configured
 * again.
 */
function listTriggers(args: LoadBalancersArgs): pulumi.Input<string>[] {
  const { kind = LoadBalancerKind.HaProxy, virtualAddress = "", controlPlanes, machines } = args;
  const backends = clusterAddresses(controlPlanes).apply((list) => list.map(({ address }) => address).join(","));
  return [kind, virtualAddress, backends, ...machines.map(instanceOf)];
}

/** The API endpoint, as `host:port`. Without a virtual IP, it is on `machine`, which is the only load balancer. */
export function endpointAt(machine: MachineArgs, virtualAddress?: string): pulumi.Output<string> {
  return pulumi.output(virtualAddress ?? clusterAddress(machine)).apply((address) => socketAddress(address, apiPort));
}
