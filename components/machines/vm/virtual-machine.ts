import * as pulumi from "@pulumi/pulumi";
import type * as tls from "@pulumi/tls";
import { z } from "zod";
import { hookName } from "../../remote/archive-hook";
import { StateRecord } from "../../remote/record";
import { childOptions } from "../../remote/run-on";
import { refuseProblems, userError } from "../../util/errors";
import { enginePort, knownValue } from "../../util/sdk-internals";
import type { MachineArgs } from "../machine";
import { createdProblems } from "./checks";
import { FrozenInputs } from "./frozen-inputs";
import { createFirstKey, dialErrorLimit, VmIdentity } from "./identity";
import type { CreatedVm, VirtualMachinesArgs } from "./options";
import { countRestarts, type Restart, type Restarts, type Turn } from "./restarts";
import { findTrigger, readStoredChildren } from "./stored";
import { renderUserData } from "./user-data";

const user = "kubeadm-ha";

const settings = {
  // The default user's name depends on the image and the provider.
  user: { name: user, sudo: "ALL=(ALL) NOPASSWD:ALL", shell: "/bin/bash" },
  // Proxmox derives cloud-init's instance ID from the VM's settings. A new ID would bring the first host key back.
  write_files: [{ path: "/etc/cloud/cloud.cfg.d/99-kubeadm-ha.cfg", content: "manual_cache_clean: true\n" }],
};

/** The inputs that the VM has, and its SSH address. Never rename or remove a field. */
const appliedSchema = z.object({
  instanceId: z.string(),
  address: z.string(),
  port: z.number().optional(),
  inputs: z.record(z.string(), z.string()),
});

export interface VirtualMachineArgs extends VirtualMachinesArgs {
  index: number;
  clientKey: tls.PrivateKey;
  restarts: Restarts;
  /** Returns the machines that restart directly before this machine. */
  findEarlier(): Promise<string[]>;
}

/** One VM of VirtualMachines. The user's resources are its children. */
export class VirtualMachine extends pulumi.ComponentResource {
  readonly machine: MachineArgs;
  readonly isOutdated: Promise<boolean>;
  /** The changed inputs that the VM does not get. */
  readonly ignored: Promise<string[]>;
  readonly restart: Promise<Pick<Restart, "counts" | "stops">>;
  private readonly applied: StateRecord<z.infer<typeof appliedSchema>>;
  private readonly inputs: FrozenInputs;
  private readonly identity: VmIdentity;
  private wasCreated = false;

  constructor(
    private readonly name: string,
    private readonly args: VirtualMachineArgs,
    opts: pulumi.ComponentResourceOptions,
  ) {
    const { index, revision = "", updateOn = [], restartOn = [], createBeforeDelete } = args;
    super("kubeadm-ha:index:VirtualMachine", name, { machine: args.names[index] }, opts);
    const firstKey = createFirstKey(name, this);
    this.identity = new VmIdentity(name, firstKey, this);
    this.applied = new StateRecord(`${name}-inputs`, appliedSchema, this);
    this.inputs = new FrozenInputs([...updateOn, ...restartOn]);
    const turn = this.awaitTurn(childOptions(this, opts));
    const created = this.create(firstKey, turn, opts);
    const { vm } = created;
    const address = pulumi.all([created.address, vm.id]).apply(([address]) => address);
    const reach = (hostKey: pulumi.Input<string>): MachineArgs => this.reach({ ...created, address }, hostKey);
    const { instanceId, hostKey, isOutdated } = this.identity.track({
      id: vm.id,
      resources: [...this.inputs.resources.keys()],
      revision,
      wasCreated: () => this.wasCreated,
      reach,
    });
    this.isOutdated = isOutdated;
    this.restart = this.findRestart(vm);
    this.ignored = this.recordInputs(created, instanceId);
    this.machine = {
      ...reach(hostKey),
      address: args.restarts.finish(turn, reach(hostKey), this),
      privateAddress: created.privateAddress,
      instanceId,
      // An old VM that outlives its removal must be reset, because its successor takes over its Node.
      disposable: !createBeforeDelete,
    };
    this.registerOutputs();
  }

  private create(firstKey: tls.PrivateKey, turn: Promise<Turn>, opts: pulumi.ComponentResourceOptions): CreatedVm {
    const { index, names, clientKey, cloudInit, createBeforeDelete } = this.args;
    const userData = pulumi
      .secret({
        private: firstKey.privateKeyOpenssh,
        public: firstKey.publicKeyOpenssh,
        login: clientKey.publicKeyOpenssh,
      })
      .apply(({ login, ...hostKey }) =>
        renderUserData({ hostname: names[index], hostKey, authorizedKeys: [login], settings, cloudInit }),
      );
    const isVm = ({ type, name }: { type: string; name: string }): boolean =>
      type === pulumi.resourceType(created.vm) && name === pulumi.resourceName(created.vm);
    const noteCreation = (resource: pulumi.ResourceHookArgs): void => {
      this.wasCreated ||= isVm(resource);
    };
    const freezeDeleted: pulumi.ResourceTransform = async (resource) =>
      isVm(resource) ? this.inputs.freezeDeleted(resource, (await this.applied.previous)?.inputs) : undefined;
    const own = pulumi.mergeOptions(childOptions(this, opts), {
      dependsOn: turn.then<pulumi.Resource[]>(({ dependsOn }) => dependsOn),
      // Pulumi then runs the machine's removal before it deletes the VM.
      deleteBeforeReplace: !createBeforeDelete,
      transformations: [this.inputs.transformation],
      // Pulumi's test mocks cannot register callbacks.
      ...(enginePort() && {
        hooks: { beforeCreate: [new pulumi.ResourceHook(hookName(this), noteCreation, { onDryRun: true })] },
        transforms: [freezeDeleted],
      }),
    });
    const created: CreatedVm = this.args.create({ name: names[index], index, userData, opts: own });
    refuseProblems(createdProblems(created, this.inputs.resources, this.args), `the VM "${this.name}"`);
    return created;
  }

  private reach({ address, port }: Pick<CreatedVm, "address" | "port">, hostKey: pulumi.Input<string>): MachineArgs {
    const { names, index, clientKey, proxy } = this.args;
    const ssh = { user, port, privateKey: clientKey.privateKeyOpenssh, hostKey, proxy, dialErrorLimit };
    return { name: names[index], address, ssh };
  }

  private async findRestart(vm: pulumi.Resource): VirtualMachine["restart"] {
    const { restartOn = [] } = this.args;
    const [previous, stored] = await Promise.all([this.applied.previous, readStoredChildren(this)]);
    const wanted = await this.inputs.hash(vm, (key) => restartOn.includes(key));
    return {
      counts: countRestarts((kind) => findTrigger(stored, kind, this.name)),
      stops: previous !== undefined && restartOn.some((key) => previous.inputs[key] !== wanted[key]),
    };
  }

  private async awaitTurn(opts: pulumi.CustomResourceOptions): Promise<Turn> {
    const previous = await this.applied.previous;
    if (previous === undefined) return { dependsOn: [] };
    const restart = { ...(await this.restart), isRunning: true, after: await this.args.findEarlier() };
    const turn = await this.args.restarts.begin(this.reach(previous, this.identity.readPreviousKey()), restart, opts);
    if (turn.isSkipped) throw userError(`${this.name} must be drained first; run 'pulumi up' without --target`);
    return turn;
  }

  /** Returns the names of the frozen inputs that differ from the inputs with which the VM was created. */
  private async recordInputs({ vm, address, port }: CreatedVm, instanceId: pulumi.Output<string>): Promise<string[]> {
    const [previous, wanted] = await Promise.all([this.applied.previous, this.inputs.hash(vm)]);
    const existing = previous && previous.instanceId === (await knownValue(instanceId)) ? previous.inputs : wanted;
    const ignored = this.inputs.listIgnored(existing, wanted);
    const inputs = { ...wanted, ...Object.fromEntries(ignored.map((key) => [key, existing[key]])) };
    this.applied.write(pulumi.output({ instanceId, address, port, inputs }), []);
    return (await this.isOutdated) ? [] : ignored;
  }
}
