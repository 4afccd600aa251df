// The part that all VMs share, on any provider: their host keys, and the record of their revision.

import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../../machine-spec/machine";
import { resolveLogin } from "../../remote/login";
import { StateRecord } from "../../remote/record";
import { runOn } from "../../remote/run-on";
import { anyTakeovers } from "../../remote/takeovers";
import { enginePort, knownValue, urnOf } from "../../util/sdk-internals";
import { parseUrn, toRelativeUrn } from "../../util/urn";
import type { Baseline } from "./changes";
import { awaitFirstReboot, mayReboot } from "./first-reboot";
import { isUnreachable } from "./observe";
import { type VmRecord, vmRecordSchema } from "./record";
import { readStoredVm, type StoredVm } from "./stored";

/** A VM takes a minute or two to boot. 60 attempts, 5 seconds apart, allow about five minutes. */
export const dialErrorLimit = 60;

/**
 * Creates the host key for a VM's user data. The VM depends on the key, and the key on the VM's records and its final
 * host key, so a destroy keeps them as long as it keeps the VM.
 */
export function createFirstKey(
  name: string,
  parent: pulumi.Resource,
  listKept: () => pulumi.Resource[],
): tls.PrivateKey {
  // Only a transform can add a dependency on a component itself. Pulumi's test mocks cannot register one.
  const dependOnRecords: pulumi.ResourceTransform = ({ props, opts }) => ({
    props,
    opts: pulumi.mergeOptions(opts, { dependsOn: listKept() }),
  });
  const transforms = enginePort() ? [dependOnRecords] : [];
  return new tls.PrivateKey(`${name}-host-key`, { algorithm: "ECDSA", ecdsaCurve: "P256" }, { parent, transforms });
}

/** A VM whose resource has been declared. */
export interface DeclaredVm {
  resource: pulumi.CustomResource;
  /** The resources that a replacement replaces, including the VM. */
  resources: pulumi.Resource[];
  /** The revision that a new VM gets. */
  revision: string;
  /** The operating system that a new VM gets, if the component knows it. */
  image?: string;
  /** The user's own cloud-config. */
  cloudInit?: string;
  hasEtcdVolume?: boolean;
  /** A further reason for a replacement. */
  isOutdated?: pulumi.Output<boolean>;
  /** Whether this update has created the VM. This and the next two functions are called after the VM's step. */
  wasCreated(): boolean;
  /** Whether the VM differs from a new VM. It stands in for the revision if the VM's record is lost. */
  looksOutdated(): Promise<boolean>;
  hashOutputs(isNew: boolean): Promise<Baseline>;
  reach(hostKey: pulumi.Input<string>): MachineArgs;
}

export interface TrackedVm {
  /** Differs for every VM, even if the provider reuses IDs. */
  instanceId: pulumi.Output<string>;
  /** Resolves when the VM no longer uses the host key of its user data. */
  hostKey: pulumi.Output<string>;
  isOutdated: Promise<boolean>;
  /** Whether the VM's revision was lost, and is assumed to be current. */
  isAssumed: Promise<boolean>;
}

type Recalled = Omit<VmRecord, "revision"> & { revision?: string };

/**
 * A blocked destroy of release 0.5 deleted the record, and its next update counted the VM from 1 again. The step that
 * installed the VM's host key still has the ID and the number.
 */
function recall(record: VmRecord | undefined, stored: StoredVm | undefined): Recalled | undefined {
  const [, id, count] = /^(.*) (\d+)$/.exec(`${stored?.findTrigger("installHostKey")}`) ?? [];
  const number = Number(count);
  if (record !== undefined) return record.id === id && number > record.number ? { ...record, number } : record;
  if (id === undefined) return undefined;
  return { id, number, firstKey: `${stored?.findPublicKey("host")}`, keepsFirstKey: false, resources: [] };
}

const formatId = ({ id, number }: Recalled): string => `${id} ${number}`;
const publicLine = (key: tls.PrivateKey): pulumi.Output<string> => key.publicKeyOpenssh.apply((line) => line.trim());

export class VmIdentity {
  readonly record: StateRecord<VmRecord>;
  readonly stored: Promise<StoredVm | undefined>;
  /** The record of the VM that existed before this update. Its `revision` is undefined if the record was lost. */
  readonly previous: Promise<Recalled | undefined>;
  readonly finalKey: tls.PrivateKey;

  constructor(
    private readonly name: string,
    private readonly firstKey: tls.PrivateKey,
    private readonly parent: pulumi.Resource,
  ) {
    this.finalKey = new tls.PrivateKey(`${name}-final-key`, { algorithm: "ED25519" }, { parent });
    this.record = new StateRecord(`${name}-vm`, vmRecordSchema, parent, "with VMs");
    this.stored = this.record.previous.then((found) => readStoredVm(parent, found !== undefined));
    this.previous = Promise.all([this.record.previous, this.stored]).then(([found, stored]) => recall(found, stored));
  }

  /** Returns the host key of the VM that existed before this update. */
  readPreviousKey(reach: DeclaredVm["reach"]): pulumi.Output<string> {
    return pulumi.output(this.previous.then((record) => this.findServedKey(record, reach)));
  }

  /** Records the VM, replaces its first host key, and marks it if it needs a replacement. */
  track(vm: DeclaredVm): TrackedVm {
    const { name, parent } = this;
    const record = vm.resource.id.apply((id) => this.identify(id, vm));
    this.record.write(record, []);
    const known = knownValue(record);
    const instanceId = record.apply(formatId);
    const isOutdated = known.then(async (found) => {
      if (found === undefined) return false;
      const due =
        found.revision !== vm.revision || found.image !== vm.image || (await knownValue(vm.isOutdated)) === true;
      // `plan` and `replace` find this resource in a preview.
      if (due) new pulumi.ComponentResource("kubeadm-ha:index:PendingReplacement", name, {}, { parent });
      return due;
    });
    const hostKey = known.then((found) =>
      found?.keepsFirstKey ? found.firstKey : this.swapKey(vm, instanceId, found),
    );
    const isAssumed = Promise.all([this.previous, isOutdated]).then(
      ([previous, due]) => previous !== undefined && previous.revision === undefined && !due && !vm.wasCreated(),
    );
    return { instanceId, hostKey: pulumi.output(hostKey), isOutdated, isAssumed };
  }

  private async identify(id: string, vm: DeclaredVm): Promise<VmRecord> {
    const [previous, stored] = await Promise.all([this.previous, this.stored]);
    const urns = await Promise.all([vm.resource, this.firstKey, ...vm.resources].map(urnOf));
    const [own, ...resources] = urns.map((urn) => toRelativeUrn(parseUrn(urn)));
    const isKnown = previous?.id === id && !vm.wasCreated();
    const current = { resources, vm: own, outputs: await vm.hashOutputs(!isKnown) };
    if (isKnown && previous.revision !== undefined) return { ...previous, revision: previous.revision, ...current };
    if (isKnown) {
      const revision = (await vm.looksOutdated()) ? `earlier than ${vm.revision}` : vm.revision;
      return { ...previous, revision, image: vm.image, ...current };
    }
    const firstKey = `${await knownValue(publicLine(this.firstKey))}`;
    const isStored = stored?.findChild(pulumi.resourceType(vm.resource), this.name)?.id === id;
    const keepsFirstKey = isStored && stored.findPublicKey("final") === undefined;
    const revision = keepsFirstKey ? "" : vm.revision;
    return { id, number: (previous?.number ?? 0) + 1, revision, image: vm.image, firstKey, keepsFirstKey, ...current };
  }

  private async findServedKey(record: Recalled | undefined, reach: DeclaredVm["reach"]): Promise<pulumi.Input<string>> {
    if (record === undefined) return publicLine(this.firstKey);
    const final = publicLine(this.finalKey);
    const [previous, stored] = await Promise.all([this.previous, this.stored]);
    if (stored?.findTrigger("installHostKey") === formatId(record)) return final;
    // A blocked destroy deletes the steps of a VM that is in no cluster, although they may have run.
    const mayHaveRun = previous !== undefined && formatId(previous) === formatId(record) && !record.keepsFirstKey;
    const route = mayHaveRun && !pulumi.runtime.isDryRun() ? await knownValue(resolveLogin(reach(final))) : undefined;
    return route === undefined || (await isUnreachable(route)) ? record.firstKey : final;
  }

  /** Returns `hostKey` when a new VM has had the reboot that its cloud-config requests. */
  private async awaitBoot(
    vm: DeclaredVm,
    hostKey: pulumi.Input<string>,
    record?: VmRecord,
  ): Promise<pulumi.Input<string>> {
    // A VM that no longer serves its first key has been set up.
    if (hostKey !== record?.firstKey || !mayReboot(vm.cloudInit) || pulumi.runtime.isDryRun() || !enginePort())
      return hostKey;
    const machine = vm.reach(hostKey);
    const route = await knownValue(resolveLogin(machine));
    if (route !== undefined) await awaitFirstReboot(machine.name, route, this.parent);
    return hostKey;
  }

  /** Two steps are needed, because an interrupted step is repeated with the host key that it verified before. */
  private swapKey(vm: DeclaredVm, instanceId: pulumi.Output<string>, record?: VmRecord): pulumi.Output<string> {
    const { name, parent, finalKey } = this;
    const final = publicLine(finalKey);
    const step = (action: string, hostKey: pulumi.Input<string>) => ({
      machine: { ...vm.reach(hostKey), instanceId, takeovers: anyTakeovers },
      args: [action],
      deadline: 900,
      replaceOn: [instanceId],
    });
    const input = { key: finalKey.privateKeyOpenssh, "key.pub": final };
    const served = pulumi.output(this.findServedKey(record, vm.reach).then((key) => this.awaitBoot(vm, key, record)));
    const untracked = vm.hasEtcdVolume ? { "etcd-volume": "" } : undefined;
    const install = runOn("installHostKey", name, { ...step("install", served), input, untracked }, { parent });
    const retire = runOn(
      "retireHostKey",
      name,
      { ...step("retire", final), input: {} },
      { parent, dependsOn: install },
    );
    return retire.urn.apply(() => final);
  }
}

/** Logs one warning for all machines of a component that need a replacement, and one for those that may need it. */
export async function warnOfOutdated(
  machines: ({ name: string } & Pick<TrackedVm, "isOutdated" | "isAssumed">)[],
): Promise<void> {
  const list = async (key: "isOutdated" | "isAssumed"): Promise<string> =>
    (await Promise.all(machines.map(async (each) => ((await each[key]) ? each.name : [])))).flat().join(", ");
  const [due, assumed] = await Promise.all([list("isOutdated"), list("isAssumed")]);
  if (due) await pulumi.log.warn(`to apply the new image or revision, run 'kubeadm-ha replace': ${due}`);
  if (assumed)
    await pulumi.log.warn(
      `the state has lost the revision of these VMs, which now count as current: ${assumed}. If a rollout was ` +
        "unfinished, name the remaining machines in 'kubeadm-ha replace'",
    );
}
