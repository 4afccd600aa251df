import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../../machine-spec/machine";
import { derived, listNames, nameConflicts, reserveNames } from "../../machine-spec/names";
import { withRenameCheck } from "../../remote/renames";
import { childOptions } from "../../remote/run-on";
import { refuseUpdatePlan } from "../../remote/update-plans";
import { deferred } from "../../util/deferred";
import { refuseProblems } from "../../util/errors";
import { findAddressConflicts } from "./addresses";
import { argumentProblems } from "./checks";
import { warnOfDrift } from "./drift";
import { warnOfOutdated } from "./identity";
import type { VirtualMachinesArgs } from "./options";
import { getSchedule, listOptionReferences, listReferences } from "./schedule";
import { readStoredVms } from "./stored";
import { VirtualMachine } from "./virtual-machine";

/**
 * Turns VMs of any provider into machines for a cluster. It supplies their cloud-init user data and SSH keys, and lets
 * no VM stop without a quorum check and a drain. Use one component for each role or worker pool.
 */
export class VirtualMachines extends pulumi.ComponentResource {
  /** The machines, in the order of `names`. */
  readonly machines: MachineArgs[];

  constructor(name: string, args: VirtualMachinesArgs, opts?: pulumi.ComponentResourceOptions) {
    refuseUpdatePlan();
    const title = `VirtualMachines "${name}"`;
    refuseProblems(argumentProblems(args), title);
    const { names, revision } = args;
    const given = names.map((each, i) => ({ name: each, path: `names[${i}]` }));
    const component = {
      word: "VMs",
      name,
      parent: opts?.parent,
      names: derived("VirtualMachine", name, listNames(given)),
    };
    refuseProblems(nameConflicts(component), title);
    reserveNames(component);
    const options = withRenameCheck(opts, "VirtualMachines", component);
    super("kubeadm-ha:index:VirtualMachines", name, { names, revision }, options);
    const clientKey = new tls.PrivateKey(`${name}-client-key`, { algorithm: "ED25519" }, { parent: this });
    const checked = deferred<void>();
    const shared = { ...args, clientKey, checked: checked.promise };
    const vms = names.map(
      (machine, index) => new VirtualMachine(`${name}-${machine}`, { ...shared, index }, childOptions(this, opts)),
    );
    refuseAddressConflicts(title, vms, args.proxy === undefined).then(checked.resolve, checked.reject);
    this.machines = vms.map(({ machine }) => machine);
    addToSchedule(this, vms, [...listOptionReferences(opts), ...listReferences(args.proxy)]);
    void warnOfOutdated(vms.map(({ machine, tracked }) => ({ name: machine.name, ...tracked })));
    void warnOfDrift(
      title,
      vms.map(({ machine, drifted }) => ({ name: machine.name, drifted })),
    );
    void warnOfIgnored(title, vms);
    this.registerOutputs();
  }
}

async function refuseAddressConflicts(title: string, vms: VirtualMachine[], isDirect: boolean): Promise<void> {
  const wanted = await Promise.all(vms.map((vm) => vm.listAddresses()));
  refuseProblems(findAddressConflicts(wanted, await readStoredVms(), isDirect), title);
}

/** `shared` is what the component itself waits for. */
function addToSchedule(component: object, vms: VirtualMachine[], shared: object[]): void {
  const foreign = vms.flatMap(({ references, provides }) => references.filter((each) => !provides.has(each)));
  const provided = new Set(vms.flatMap(({ provides }) => [...provides]));
  const guards = vms.map(({ guard }) => guard);
  // VMs that depend on each other keep their order. A new object as a reference gives each its own stage.
  if (foreign.some((each) => provided.has(each)))
    for (const guard of guards) getSchedule().add(component, [guard], [{}]);
  else getSchedule().add(component, guards, [...shared, ...foreign]);
}

async function warnOfIgnored(title: string, vms: VirtualMachine[]): Promise<void> {
  const keys = [...new Set((await Promise.all(vms.map(({ ignored }) => ignored))).flat())];
  if (keys.length > 0)
    await pulumi.log.warn(
      `${title}: existing VMs do not get the changed inputs ${keys.join(", ")}; change revision and run ` +
        "'kubeadm-ha replace', or list the inputs in updateOn or restartOn if the provider keeps the VM",
    );
}
