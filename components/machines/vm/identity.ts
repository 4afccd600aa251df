// The part that all VMs share, on any provider: their host keys, and the record of their revision.

import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { StateRecord } from "../../remote/record";
import { runOn } from "../../remote/run-on";
import { anyTakeovers } from "../../remote/takeovers";
import { knownValue, urnOf } from "../../util/sdk-internals";
import type { MachineArgs } from "../machine";
import { type VmRecord, vmRecordSchema } from "./record";
import { findTrigger, readStoredChildren, type StoredChildren } from "./stored";

/** A VM takes a minute or two to boot. 60 attempts, 5 seconds apart, allow about five minutes. */
export const dialErrorLimit = 60;

/** Creates the host key for a VM's user data. */
export function createFirstKey(name: string, parent: pulumi.Resource): tls.PrivateKey {
  return new tls.PrivateKey(`${name}-host-key`, { algorithm: "ECDSA", ecdsaCurve: "P256" }, { parent });
}

/** A VM whose resource has been declared. */
export interface DeclaredVm {
  id: pulumi.Output<string>;
  /** The resources that a replacement replaces. */
  resources: pulumi.Resource[];
  /** The revision that a new VM gets. */
  revision: string;
  /** The operating system that a new VM gets, if the component knows it. */
  image?: string;
  /** A further reason for a replacement. */
  isOutdated?: pulumi.Output<boolean>;
  /** Whether this update has created the VM. It is called after `id` has resolved. */
  wasCreated?(): boolean;
  reach(hostKey: pulumi.Input<string>): MachineArgs;
}

export interface TrackedVm {
  /** Differs for every VM, even if the provider reuses IDs. */
  instanceId: pulumi.Output<string>;
  /** Resolves when the VM no longer uses the host key of its user data. */
  hostKey: pulumi.Output<string>;
  isOutdated: Promise<boolean>;
}

const formatId = ({ id, number }: VmRecord): string => `${id} ${number}`;
const publicLine = (key: tls.PrivateKey): pulumi.Output<string> => key.publicKeyOpenssh.apply((line) => line.trim());

export class VmIdentity {
  private readonly finalKey: tls.PrivateKey;
  private readonly record: StateRecord<VmRecord>;
  private readonly stored: Promise<StoredChildren>;

  constructor(
    private readonly name: string,
    private readonly firstKey: tls.PrivateKey,
    private readonly parent: pulumi.Resource,
  ) {
    this.finalKey = new tls.PrivateKey(`${name}-final-key`, { algorithm: "ED25519" }, { parent });
    this.record = new StateRecord(`${name}-vm`, vmRecordSchema, parent);
    this.stored = readStoredChildren(parent);
  }

  /** Returns the host key of the VM that existed before this update. */
  readPreviousKey(): pulumi.Output<string> {
    return pulumi.output(this.record.previous.then((record) => this.findServedKey(record)));
  }

  /** Records the VM, replaces its first host key, and marks it if it needs a replacement. */
  track(vm: DeclaredVm): TrackedVm {
    const { name, parent } = this;
    const record = vm.id.apply((id) => this.identify(id, vm));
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
    return { instanceId, hostKey: pulumi.output(hostKey), isOutdated };
  }

  private async identify(id: string, vm: DeclaredVm): Promise<VmRecord> {
    const [previous, stored] = await Promise.all([this.record.previous, this.stored]);
    const urns = await Promise.all([this.firstKey, ...vm.resources].map(urnOf));
    const resources = urns.map((urn) => urn.split("::").slice(2).join("::"));
    if (previous?.id === id && !vm.wasCreated?.()) return { ...previous, resources };
    const firstKey = `${await knownValue(publicLine(this.firstKey))}`;
    const keepsFirstKey = stored.get(this.name)?.id === id && !stored.has(`${this.name}-final-key`);
    const revision = keepsFirstKey ? "" : vm.revision;
    return { id, number: (previous?.number ?? 0) + 1, revision, image: vm.image, firstKey, keepsFirstKey, resources };
  }

  private async findServedKey(record?: VmRecord): Promise<pulumi.Input<string>> {
    if (record === undefined) return publicLine(this.firstKey);
    const isInstalled = findTrigger(await this.stored, "installHostKey", this.name) === formatId(record);
    return isInstalled ? publicLine(this.finalKey) : record.firstKey;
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
    const served = pulumi.output(this.findServedKey(record));
    const install = runOn("installHostKey", name, { ...step("install", served), input }, { parent });
    const retire = runOn(
      "retireHostKey",
      name,
      { ...step("retire", final), input: {} },
      { parent, dependsOn: install },
    );
    return retire.urn.apply(() => final);
  }
}

/** Logs one warning for all machines of a component that need a replacement. */
export async function warnOfOutdated(machines: { name: string; isOutdated: Promise<boolean> }[]): Promise<void> {
  const due = await Promise.all(machines.map(async ({ name, isOutdated }) => ((await isOutdated) ? name : [])));
  if (due.flat().length > 0)
    await pulumi.log.warn(`to apply the new image or revision, run 'kubeadm-ha replace': ${due.flat().join(", ")}`);
}
