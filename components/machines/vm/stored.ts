// Reads from the Pulumi state what must be known about the VMs before they are registered.

import type * as pulumi from "@pulumi/pulumi";
import type { ListedCluster, ListedMachine } from "../../remote/inventory";
import { type ResourceKind, stepName, vmComponents } from "../../remote/step-kinds";
import { memoize } from "../../util/memoize";
import { urnOf } from "../../util/sdk-internals";
import { type Outputs, readStoredState, type StoredResource, type StoredState } from "../../util/stored-state";
import { parseRelativeUrn, parseUrn } from "../../util/urn";
import { appliedSchema, type VmRecord, vmRecordSchema } from "./record";

/** A cluster as its last update has listed it. */
export interface StoredCluster extends ListedCluster {
  generation?: unknown;
}

/** The component that stands for one VM, and its children. */
export class StoredVm {
  /** The cluster that lists the VM, and the VM's entry in that list. */
  cluster?: StoredCluster;
  listed?: ListedMachine;
  /** Whether that cluster has yet to join the VM. */
  isJoining = false;

  constructor(
    private readonly state: StoredState,
    readonly qualifiedType: string,
    readonly name: string,
  ) {}

  findChild(type: string, name: string): Outputs | undefined {
    return this.findResource(type, name)?.outputs;
  }

  /** Returns the first trigger of one of the VM's steps. */
  findTrigger(kind: ResourceKind): unknown {
    const name = stepName(kind, this.name);
    const step = this.findResource("command:remote:Command", name) ?? this.findResource("command:local:Command", name);
    return step?.triggers[0];
  }

  findPublicKey(which: "host" | "final"): string | undefined {
    const key = this.findChild("tls:index/privateKey:PrivateKey", `${this.name}-${which}-key`);
    return key && `${key.publicKeyOpenssh}`.trim();
  }

  /** The number of the last restart that has begun. 0 if there was none. */
  get restarts(): number {
    return Number(this.findTrigger("beginResize") ?? 0);
  }

  get isUnfinished(): boolean {
    return this.restarts !== Number(this.findTrigger("awaitInstance") ?? 0);
  }

  /** Whether no step has ever run on the VM. The first step installs its final host key. */
  get wasNeverReached(): boolean {
    const isExpected = this.findPublicKey("final") !== undefined && this.record?.keepsFirstKey !== true;
    return this.cluster === undefined && isExpected && this.findTrigger("installHostKey") === undefined;
  }

  get record(): VmRecord | undefined {
    return vmRecordSchema.safeParse(this.findRecord("vm")).data;
  }

  /** Whether a refresh has found that the provider no longer has the VM. */
  get isGone(): boolean {
    const { record } = this;
    const relativeUrns = record?.vm ? [record.vm] : (record?.resources ?? []);
    const children = relativeUrns.map(parseRelativeUrn);
    return children.some(({ type, name }) => this.findChild(type, name) === undefined);
  }

  /** The addresses of a VM of VirtualMachines. */
  get addresses(): { address: string; port?: number; privateAddress?: string } | undefined {
    const applied = appliedSchema.safeParse(this.findRecord("inputs")).data;
    const { host, port } = this.listed?.ssh.login ?? {};
    const known = applied ?? (host === undefined ? undefined : { address: host, port });
    return known && { ...known, privateAddress: applied?.privateAddress ?? this.listed?.address };
  }

  private findResource(type: string, name: string): StoredResource | undefined {
    return this.state.find({ qualifiedType: `${this.qualifiedType}$${type}`, name });
  }

  private findRecord(kind: "vm" | "inputs"): unknown {
    return this.state.findRecord(this.qualifiedType, `${this.name}-${kind}`);
  }
}

export async function readStoredVms(): Promise<StoredVm[]> {
  return listStoredVms(await readStoredState());
}

/** Returns the names of a cluster's machines that are VMs of this stack. */
export async function listVmNames(cluster: string): Promise<string[]> {
  return (await readStoredVms()).flatMap((vm) => (vm.cluster?.name === cluster && vm.listed?.name) || []);
}

/** Returns what the state has of the component that stands for one VM. */
export async function readStoredVm(component: pulumi.Resource, hasRecord: boolean): Promise<StoredVm | undefined> {
  const [{ qualifiedType, name }, all] = await Promise.all([urnOf(component).then(parseUrn), readStoredVms()]);
  const named = all.filter((vm) => vm.name === name);
  // Release 0.1 used other module names than `index`.
  const same = named.find(
    (vm) => vm.qualifiedType.replaceAll("kubeadm-ha:machines:", "kubeadm-ha:index:") === qualifiedType,
  );
  // With an alias, the component had different parents. Otherwise, other parents mean a different component.
  return same ?? (hasRecord && named.length === 1 ? named[0] : undefined);
}

const listStoredVms = memoize((state: StoredState): StoredVm[] => {
  const members = new Map(
    listClusters(state).flatMap((cluster) =>
      cluster.machines.map((listed) => [listed.ssh.login.hostKey, { cluster, listed }]),
    ),
  );
  const joins = state.select(/:(ControlPlane|Worker|EtcdCluster)\$command:remote:Command$/);
  return state.listComponents(...vmComponents).map(({ qualifiedType, name }) => {
    const vm = new StoredVm(state, qualifiedType, name);
    // Names and addresses may repeat in different clusters, but host keys do not.
    const member = members.get(`${vm.findPublicKey("final")}`) ?? members.get(`${vm.findPublicKey("host")}`);
    return Object.assign(vm, member, { isJoining: member !== undefined && !hasJoined(vm, member, joins) });
  });
});

export function listClusters(state: StoredState): StoredCluster[] {
  return state.listComponents("Inventory").flatMap(({ within, outputs }) => {
    const cluster = outputs.cluster as ListedCluster | undefined;
    const record = state.findRecord(within.join("$"), `${cluster?.name}`);
    return cluster === undefined ? [] : { ...cluster, generation: (record as Outputs | undefined)?.generation };
  });
}

function hasJoined(
  { record }: StoredVm,
  { cluster, listed }: { cluster: StoredCluster; listed: ListedMachine },
  steps: StoredResource[],
): boolean {
  if (listed.role === "load-balancer" || record === undefined) return true;
  const triggers = steps
    .filter(({ name }) => name.startsWith(`${cluster.name}-`) && name.endsWith(`-${listed.name}-join`))
    .map((step) => `${step.triggers[0]}`);
  const ownIds = [record.id, `${record.id} ${record.number}`];
  // A trigger in a different form is an instance ID that the program has set itself.
  return triggers.some((id) => ownIds.includes(id) || !/^i-| \d+$/.test(id));
}
