// Decides which machines take part in a restore. A member that is left out could return later with the old data.

import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { docs } from "../../components/util/manual";
import { joinNames } from "../../components/util/text";
import { say } from "../lib/output";
import { pulumi, stackFlag } from "../lib/pulumi";
import { requireEtcdMachines } from "../lib/roles";
import { failures } from "../lib/ssh/run-step";
import type { CommandResult } from "../lib/ssh/ssh";
import { affectedMachines, tryWithComponents } from "./phases";

/** Whether the answer of the phase "inspect" is from a machine that is unreachable, or is not part of the cluster. */
const isGone = ({ status, stdout }: CommandResult): boolean => status === 255 || stdout.trim() === "absent";

/** Returns an error for each machine whose answer to the phase "inspect" is not "complete". */
function findProblems(machine: ListedMachine, answer: CommandResult): string[] {
  if (answer.status !== 0) return failures([machine], [answer]);
  const found = answer.stdout.trim();
  if (found === "complete") return [];
  return [`${machine.name}: ${found === "absent" ? "the machine has not joined the cluster" : "the answer is empty"}`];
}

/** Returns the machines that are gone and listed in `giveUp`. Throws if any other machine cannot be restored. */
export async function findLostMachines(cluster: ListedCluster, stack?: string): Promise<ListedMachine[]> {
  const members = requireEtcdMachines(cluster);
  const { all, controlPlanes } = affectedMachines(cluster.machines, members);
  const answers = await tryWithComponents(all, members, "inspect");
  const gone = all.filter((_, i) => isGone(answers[i]));
  const giveUp = gone.length > 0 ? await readGiveUp(stack) : [];
  const lost = gone.filter((machine) => giveUp.includes(giveUpEntry(machine)));
  const problems = all.flatMap((machine, i) => (lost.includes(machine) ? [] : findProblems(machine, answers[i])));
  if (gone.length > lost.length)
    problems.push(
      "a restore needs every control-plane node and etcd member; nothing was changed. If a machine is permanently " +
        `lost, power it off, and list it in the stack configuration (see ${docs}/recovery.md): ` +
        `kubeadm-ha:giveUp: [${gone.map((machine) => `"${giveUpEntry(machine)}"`).join(", ")}]`,
    );
  if (problems.length > 0) throw new Error(problems.join("\n"));
  if ([members, controlPlanes].some((group) => group.every((machine) => lost.includes(machine))))
    throw new Error(
      `giveUp leaves no etcd member or no control-plane node; see ${docs}/recovery.md for the loss of all machines`,
    );
  if (lost.length > 0)
    say(`warning: the restore omits ${joinNames(lost)}, as listed in giveUp; never start the old machines again`);
  return lost;
}

const giveUpEntry = ({ name, ssh }: ListedMachine): string => `${name} ${ssh.login.host}`;

/** Reads the configuration instead of the state, because no update can succeed before the restore. */
async function readGiveUp(stack?: string): Promise<string[]> {
  const args = ["config", "get", "kubeadm-ha:giveUp", "--json", ...stackFlag(stack)];
  const text = await pulumi(args).catch((error: Error) => {
    if (!/configuration key .* not found/.test(error.message)) say(`note: cannot read giveUp: ${error.message}`);
    return "{}";
  });
  const { objectValue } = JSON.parse(text);
  return Array.isArray(objectValue) ? objectValue : [];
}

/** Returns etcd's --initial-cluster. `answers` has the output of the phase "check" for each of `machines`. */
export function initialCluster(members: ListedMachine[], machines: ListedMachine[], answers: string[]): string {
  const entries = members.map((member) => answers[machines.indexOf(member)].trim());
  const silent = members.filter((_, i) => !/^[^\s=]+=\S+$/.test(entries[i]));
  if (silent.length > 0)
    throw new Error(
      `found no etcd member on ${joinNames(silent)}; expected: --name, --data-dir and --initial-advertise-peer-urls ` +
        "in the etcd manifest or unit; revert any edit of that file; nothing was changed",
    );
  return entries.join(",");
}

/** Throws unless the survivor is complete. Also throws if a different member was only stopped by moving its files. */
export async function requireSurvivor(survivor: ListedMachine, members: ListedMachine[]): Promise<void> {
  const answers = await tryWithComponents(members, members, "inspect");
  const problems = members.flatMap((machine, i) =>
    machine === survivor || answers[i].stdout.trim() === "incomplete" ? findProblems(machine, answers[i]) : [],
  );
  if (problems.length > 0) throw new Error(problems.join("\n"));
}
