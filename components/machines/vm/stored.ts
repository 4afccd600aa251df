// Reads from the Pulumi state what must be known about the VMs before they are registered. During `pulumi up --refresh`,
// this is the state from before the refresh.

import type * as pulumi from "@pulumi/pulumi";
import type { ListedCluster, ListedMachine } from "../../remote/inventory";
import { type ResourceKind, stepName, vmComponents } from "../../remote/step-kinds";
import { memoize } from "../../util/memoize";
import { storedOutputs, urnOf } from "../../util/sdk-internals";
import { appliedSchema, type VmRecord, vmRecordSchema } from "./record";

export type Outputs = Record<string, unknown>;
type State = [urn: string, outputs: unknown][];

/** A cluster as its last update has listed it. */
export interface StoredCluster extends ListedCluster {
  generation?: unknown;
}

/** The outputs in a state, by the part of the URN after the project. */
class Index extends Map<string, Outputs> {
  /** Returns the types, the name and the outputs of the resources whose types match. */
  select(pattern: RegExp): { types: string; name: string; outputs: Outputs }[] {
    return [...this].flatMap(([key, outputs]) => {
      const [types, name] = key.split("::");
      return pattern.test(types) ? { types, name, outputs } : [];
    });
  }
}

const readTrigger = (outputs?: Outputs): unknown => (outputs?.triggers as unknown[] | undefined)?.[0];

/** The component that stands for one VM, and its children. */
export class StoredVm {
  /** The cluster that lists the VM, and the VM's entry in that list. */
  cluster?: StoredCluster;
  listed?: ListedMachine;
  /** Whether that cluster has yet to join the VM. */
  isJoining = false;

  constructor(
    private readonly index: Index,
    readonly types: string,
    readonly name: string,
  ) {}

  findChild(type: string, name: string): Outputs | undefined {
    return this.index.get(`${this.types}$${type}::${name}`);
  }

  /** Returns the first trigger of one of the VM's steps. */
  findTrigger(kind: ResourceKind): unknown {
    const name = stepName(kind, this.name);
    return readTrigger(this.findChild("command:remote:Command", name) ?? this.findChild("command:local:Command", name));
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
    const children = (record?.vm ? [record.vm] : (record?.resources ?? [])).map((urn) => urn.replace(/.*\$/, ""));
    return children.some((child) => !this.index.has(`${this.types}$${child}`));
  }

  /** The addresses of a VM of VirtualMachines. */
  get addresses(): { address: string; port?: number; privateAddress?: string } | undefined {
    const applied = appliedSchema.safeParse(this.findRecord("inputs")).data;
    const { host, port } = this.listed?.ssh.login ?? {};
    const known = applied ?? (host === undefined ? undefined : { address: host, port });
    return known && { ...known, privateAddress: applied?.privateAddress ?? this.listed?.address };
  }

  private findRecord(kind: "vm" | "inputs"): unknown {
    return this.findChild("kubeadm-ha:index:StateRecord", `${this.name}-${kind}-record`)?.record;
  }
}

export async function readStoredVms(): Promise<StoredVm[]> {
  return listStoredVms(await storedOutputs());
}

/** Returns what the state has of the component that stands for one VM. */
export async function readStoredVm(component: pulumi.Resource, hasRecord: boolean): Promise<StoredVm | undefined> {
  const [[, , types, name], all] = await Promise.all([
    urnOf(component).then((urn) => urn.split("::")),
    readStoredVms(),
  ]);
  const named = all.filter((vm) => vm.name === name);
  // Release 0.1 used other module names than `index`.
  const same = named.find((vm) => vm.types.replaceAll("kubeadm-ha:machines:", "kubeadm-ha:index:") === types);
  // With an alias, the component had different parents. Otherwise, other parents mean a different component.
  return same ?? (hasRecord && named.length === 1 ? named[0] : undefined);
}

export const listStoredVms = memoize((state: State): StoredVm[] => {
  const index = new Index(
    state.map(([urn, outputs]) => [urn.split("::").slice(2).join("::"), (outputs ?? {}) as Outputs]),
  );
  const members = new Map(
    listClusters(index).flatMap((cluster) =>
      cluster.machines.map((listed) => [listed.ssh.login.hostKey, { cluster, listed }]),
    ),
  );
  const joins = index.select(/:(ControlPlane|Worker|EtcdCluster)\$command:remote:Command$/);
  const components = index.select(new RegExp(`kubeadm-ha:\\w+:(${vmComponents.join("|")})$`));
  return components.map(({ types, name }) => {
    const vm = new StoredVm(index, types, name);
    // Names and addresses may repeat in different clusters, but host keys do not.
    const member = members.get(`${vm.findPublicKey("final")}`) ?? members.get(`${vm.findPublicKey("host")}`);
    return Object.assign(vm, member, { isJoining: member !== undefined && !hasJoined(vm, member, joins) });
  });
});

function listClusters(index: Index): StoredCluster[] {
  return index.select(/:Inventory$/).flatMap(({ types, outputs }) => {
    const cluster = outputs.cluster as ListedCluster | undefined;
    const record = index.get(`${types.replace(/Inventory$/, "StateRecord")}::${cluster?.name}-record`)?.record;
    return cluster === undefined ? [] : { ...cluster, generation: (record as Outputs | undefined)?.generation };
  });
}

function hasJoined(
  { record }: StoredVm,
  { cluster, listed }: { cluster: StoredCluster; listed: ListedMachine },
  steps: { name: string; outputs: Outputs }[],
): boolean {
  if (listed.role === "load-balancer" || record === undefined) return true;
  const triggers = steps
    .filter(({ name }) => name.startsWith(`${cluster.name}-`) && name.endsWith(`-${listed.name}-join`))
    .map(({ outputs }) => `${readTrigger(outputs)}`);
  const ownIds = [record.id, `${record.id} ${record.number}`];
  // A trigger in a different form is an instance ID that the program has set itself.
  return triggers.some((id) => ownIds.includes(id) || !/^i-| \d+$/.test(id));
}
