import * as pulumi from "@pulumi/pulumi";
import type * as tls from "@pulumi/tls";
import type { MachineArgs } from "../../machine-spec/machine";
import { StateRecord } from "../../remote/record";
import { childOptions } from "../../remote/run-on";
import { refuseProblems, userError } from "../../util/errors";
import { enginePort, knownValue } from "../../util/sdk-internals";
import { keepsAddress, type WantedAddresses } from "./addresses";
import { createdProblems, login } from "./checks";
import { readOutputs, resolveProperties } from "./drift";
import { FrozenInputs, type InputHashes } from "./frozen-inputs";
import { type Survey, VmGuard } from "./guard";
import { createFirstKey, dialErrorLimit, type TrackedVm, VmIdentity } from "./identity";
import type { CreatedVm, VirtualMachinesArgs } from "./options";
import { type AppliedInputs, appliedSchema } from "./record";
import { listOptionReferences, listReferences } from "./schedule";
import type { StoredVm } from "./stored";
import { renderUserData } from "./user-data";

const settings = {
  // The default user's name depends on the image and the provider.
  user: { name: login.name, sudo: "ALL=(ALL) NOPASSWD:ALL", shell: "/bin/bash" },
  // Proxmox derives cloud-init's instance ID from the VM's settings. A new ID would bring the first host key back.
  write_files: [{ path: "/etc/cloud/cloud.cfg.d/99-kubeadm-ha.cfg", content: "manual_cache_clean: true\n" }],
};

export interface VirtualMachineArgs extends VirtualMachinesArgs {
  index: number;
  clientKey: tls.PrivateKey;
  /** Resolves if no VM of the component takes the address of a different VM. */
  checked: Promise<void>;
}

/** One VM of VirtualMachines. The user's resources are its children. */
export class VirtualMachine extends pulumi.ComponentResource {
  readonly machine: MachineArgs;
  readonly guard: VmGuard;
  readonly tracked: TrackedVm;
  /** The changed inputs that the VM does not get. */
  readonly ignored: Promise<string[]>;
  /** The settings that were changed outside Pulumi, and that stay. */
  readonly drifted: Promise<string[]>;
  /** The user's resources and their Outputs. */
  readonly provides: Set<object>;
  /** What those resources wait for. */
  readonly references: object[] = [];
  private readonly applied: StateRecord<AppliedInputs>;
  private readonly inputs: FrozenInputs;
  private readonly identity: VmIdentity;
  private readonly created: CreatedVm;

  constructor(
    private readonly name: string,
    private readonly args: VirtualMachineArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    const { index, revision = "", updateOn = [], restartOn = [], createBeforeDelete } = args;
    const machine = args.names[index];
    // `kubeadm-ha plan` reads these inputs.
    super("kubeadm-ha:index:VirtualMachine", name, { machine, updateOn: args.updateOn }, opts);
    const firstKey = createFirstKey(name, this, () => [this.identity.record, this.identity.finalKey, this.applied]);
    this.identity = new VmIdentity(name, firstKey, this);
    this.applied = new StateRecord(`${name}-inputs`, appliedSchema, this, "with VMs");
    this.inputs = new FrozenInputs([...updateOn, ...restartOn]);
    const child = { ...childOptions(this, opts), parent: this };
    const guard = new VmGuard(
      name,
      {
        machine,
        policy: { updateOn, restartOn },
        identity: this.identity,
        checked: args.checked,
        survey: (stored) => this.survey(stored),
        checkSuccessor: (stored) => this.refuseRenamed(stored),
      },
      child,
    );
    this.guard = guard;
    const userData = this.renderUserData(firstKey);
    this.created = this.create(userData, child);
    const { vm, privateAddress } = this.created;
    const resources = [...this.inputs.resources.keys()];
    this.provides = new Set([this, userData, ...resources, ...resources.flatMap((each) => Object.values(each))]);
    guard.watch(vm, resources);
    const address = pulumi.all([this.created.address, vm.id]).apply(async ([address]) => {
      await this.refuseMoved();
      return address;
    });
    const reach = (hostKey: pulumi.Input<string>): MachineArgs => this.reach({ ...this.created, address }, hostKey);
    this.tracked = this.identity.track({
      ...{ resource: vm, resources, revision, reach, cloudInit: args.cloudInit },
      wasCreated: () => guard.wasCreated,
      looksOutdated: async () => this.inputs.differsFrom(vm, await readOutputs(vm)),
      hashOutputs: (isNew) => guard.drift.advance(vm, isNew, guard.frozen),
    });
    const { instanceId, hostKey } = this.tracked;
    this.ignored = this.recordInputs(address, instanceId);
    this.drifted = guard.listDrift();
    this.machine = {
      ...reach(hostKey),
      address: guard.finish(reach(hostKey), instanceId),
      privateAddress,
      instanceId,
      // An old VM that outlives its removal must be reset, because its successor takes over its Node.
      disposable: !createBeforeDelete,
    };
    this.registerOutputs();
  }

  /** Returns the addresses that are known before the VM is registered. */
  async listAddresses(): Promise<WantedAddresses> {
    const { address, port, privateAddress = address } = this.created;
    const plain = (value: unknown): string | undefined => (typeof value === "string" ? value : undefined);
    const stored = await this.identity.stored;
    const hasPort = port === undefined || typeof port === "number";
    const route = hasPort ? { address: plain(address), port } : {};
    return { machine: this.machine.name, ...route, privateAddress: plain(privateAddress), stored };
  }

  private renderUserData(firstKey: tls.PrivateKey): pulumi.Output<string> {
    const { index, names, clientKey, cloudInit } = this.args;
    return pulumi
      .secret({
        private: firstKey.privateKeyOpenssh,
        public: firstKey.publicKeyOpenssh,
        client: clientKey.publicKeyOpenssh,
      })
      .apply(({ client, ...hostKey }) =>
        renderUserData({ hostname: names[index], hostKey, authorizedKeys: [client], settings, cloudInit }),
      );
  }

  private create(userData: pulumi.Output<string>, child: pulumi.CustomResourceOptions): CreatedVm {
    const { index, names, createBeforeDelete } = this.args;
    const freezeDeleted: pulumi.ResourceTransform = async (resource) =>
      this.guard.isVm(resource)
        ? this.inputs.freezeDeleted(resource, (await this.applied.previous)?.inputs)
        : undefined;
    // The user may overwrite options. A transformation runs afterwards, and `createdProblems` notices if it is dropped.
    const protect: pulumi.ResourceTransformation = ({ props, opts }) => {
      this.references.push(...listReferences(props), ...listOptionReferences(opts));
      // Pulumi's test mocks cannot register callbacks.
      const frozen = pulumi.mergeOptions(opts, enginePort() ? { transforms: [freezeDeleted] } : {});
      return { props, opts: this.guard.protect(frozen) };
    };
    const opts = {
      ...child,
      // Pulumi then runs the machine's removal before it deletes the VM.
      deleteBeforeReplace: !createBeforeDelete,
      transformations: [this.inputs.transformation, protect],
    };
    const created: CreatedVm = this.args.create({ name: names[index], index, userData, opts });
    refuseProblems(createdProblems(created, this.inputs.resources, this.args), `the VM "${this.name}"`);
    return created;
  }

  private reach({ address, port }: Pick<CreatedVm, "address" | "port">, hostKey: pulumi.Input<string>): MachineArgs {
    const { names, index, clientKey, proxy } = this.args;
    const ssh = { user: login.name, port, privateKey: clientKey.privateKeyOpenssh, hostKey, proxy, dialErrorLimit };
    return { name: names[index], address, ssh };
  }

  private async survey(stored?: StoredVm): Promise<Survey> {
    const { vm } = this.created;
    const { restartOn = [] } = this.args;
    const [previous, hashes, wanted] = await Promise.all([
      this.applied.previous,
      this.inputs.hash(vm, (key) => restartOn.includes(key)),
      resolveProperties(this.inputs.pick(vm, restartOn)),
    ]);
    const outputs = stored?.findChild(pulumi.resourceType(vm), pulumi.resourceName(vm)) ?? {};
    const isEdited = previous !== undefined && restartOn.some((key) => previous.inputs[key] !== hashes[key]);
    const addresses = previous ?? stored?.addresses;
    const reach = addresses && ((hostKey: pulumi.Input<string>) => this.reach(addresses, hostKey));
    return {
      expectsRestart: !stored?.isGone && (isEdited || (await this.guard.drift.predictsRestart(outputs, wanted))),
      login: reach?.(this.identity.readPreviousKey(reach)),
    };
  }

  /** Pulumi deletes a resource that the program has renamed only at the end of the update. */
  private refuseRenamed(stored: StoredVm): void {
    const { vm, address, privateAddress = address } = this.created;
    const isRenamed = !stored.isGone && !stored.findChild(pulumi.resourceType(vm), pulumi.resourceName(vm));
    if (isRenamed && stored.addresses?.privateAddress === privateAddress)
      throw new Error(
        `the resource of ${this.machine.name} has a new name or type, so a second VM would get the address of its ` +
          "running VM; revert that edit, or give the resource an alias",
      );
  }

  /** The cluster must not use a new address before the VM has it. */
  private async refuseMoved(): Promise<void> {
    const { vm, address, privateAddress = address } = this.created;
    const before = (await this.identity.stored)?.addresses?.privateAddress;
    if (this.guard.wasCreated || typeof privateAddress !== "string" || [undefined, privateAddress].includes(before))
      return;
    if (keepsAddress(await readOutputs(vm), `${before}`, privateAddress))
      throw userError(
        `the address of ${this.machine.name} changes from ${before} to ${privateAddress} in the program, but its VM ` +
          "keeps the old address; restore the address. To use the new address, add a machine with a new name",
      );
  }

  /**
   * Release 0.5 rendered `cloudInit` differently, which is no reason to replace a VM. The user data may be encoded or
   * nested in any input, but that input is a secret.
   */
  private async rehashUserData(previous: AppliedInputs, wanted: InputHashes): Promise<InputHashes> {
    if (previous.hasRawCloudInit || this.args.cloudInit === undefined) return {};
    const secrets = await this.inputs.listFrozenSecrets(this.created.vm);
    return Object.fromEntries(secrets.map((key) => [key, wanted[key]]));
  }

  /** Returns the names of the frozen inputs that differ from the inputs with which the VM was created. */
  private async recordInputs(address: pulumi.Output<string>, instanceId: pulumi.Output<string>): Promise<string[]> {
    const { vm, port, privateAddress = address } = this.created;
    const [previous, wanted] = await Promise.all([this.applied.previous, this.inputs.hash(vm)]);
    const isSameVm = previous !== undefined && previous.instanceId === (await knownValue(instanceId));
    const existing = isSameVm ? { ...previous.inputs, ...(await this.rehashUserData(previous, wanted)) } : wanted;
    const ignored = this.inputs.listIgnored(existing, wanted);
    const kept = [...ignored, ...this.guard.frozen].map((key) => [key, existing[key]]);
    const inputs = { ...wanted, ...Object.fromEntries(kept) };
    this.applied.write(pulumi.output({ instanceId, address, port, privateAddress, inputs, hasRawCloudInit: true }), []);
    return (await this.tracked.isOutdated) ? [] : ignored;
  }
}
