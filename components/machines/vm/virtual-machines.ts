import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { withRenameCheck } from "../../remote/renames";
import { childOptions } from "../../remote/run-on";
import { refuseProblems } from "../../util/errors";
import { memoize } from "../../util/memoize";
import type { MachineArgs } from "../machine";
import { derived, listNames, nameConflicts, reserveNames } from "../names";
import { argumentProblems } from "./checks";
import { warnOfOutdated } from "./identity";
import type { VirtualMachinesArgs } from "./options";
import { Restarts } from "./restarts";
import { VirtualMachine } from "./virtual-machine";

/**
 * Turns VMs of any provider into machines for a cluster. It supplies their cloud-init user data and SSH keys, and lets
 * no VM stop without a quorum check and a drain. Use one component for each role or worker pool.
 */
export class VirtualMachines extends pulumi.ComponentResource {
  /** The machines, in the order of `names`. */
  readonly machines: MachineArgs[];

  constructor(name: string, args: VirtualMachinesArgs, opts?: pulumi.ComponentResourceOptions) {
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
    const shared = { ...args, clientKey, restarts: new Restarts(name) };
    const vms: VirtualMachine[] = names.map((machine, index) => {
      const findEarlier = async (): Promise<string[]> => (await orderRestarts(vms)).get(machine) ?? [];
      return new VirtualMachine(`${name}-${machine}`, { ...shared, index, findEarlier }, childOptions(this, opts));
    });
    this.machines = vms.map(({ machine }) => machine);
    void warnOfOutdated(vms.map(({ machine, isOutdated }) => ({ name: machine.name, isOutdated })));
    void warnOfIgnored(title, vms);
    this.registerOutputs();
  }
}

/** Maps each restarting machine to its predecessor. An unfinished machine is first, because it may be drained. */
const orderRestarts = memoize(async (vms: VirtualMachine[]): Promise<Map<string, string[]>> => {
  const all = await Promise.all(vms.map(async ({ machine, restart }) => ({ name: machine.name, ...(await restart) })));
  const unfinished = all.filter(({ counts }) => counts.started !== counts.finished);
  const order = [...new Set([...unfinished, ...all.filter(({ stops }) => stops)])];
  return new Map(order.slice(1).map(({ name }, i) => [name, [order[i].name]]));
});

async function warnOfIgnored(title: string, vms: VirtualMachine[]): Promise<void> {
  const keys = [...new Set((await Promise.all(vms.map(({ ignored }) => ignored))).flat())];
  if (keys.length > 0)
    await pulumi.log.warn(
      `${title}: existing VMs do not get the changed inputs ${keys.join(", ")}; change revision and run ` +
        "'kubeadm-ha replace', or list the inputs in updateOn or restartOn if the provider keeps the VM",
    );
}
