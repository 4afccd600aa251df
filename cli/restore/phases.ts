import type { ListedMachine } from "../../components/remote/inventory";
import { failures, type MachineStep, runStep } from "../run-step";

/** Seconds for one phase on one machine. */
const deadline = 900;

export const say = (text: string) => process.stderr.write(`${text}\n`);

/** Whom a restore concerns: who has etcd, and who has an API server. Those that others need come first. */
export function affectedMachines(machines: ListedMachine[], members: ListedMachine[]) {
  const external = members.filter(({ role }) => role === "etcd");
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  return { external, controlPlanes, all: [...external, ...controlPlanes] };
}

/** Has machines go through a phase of restore.sh; gives what came of it, in their order. */
export function tryPhase(machines: ListedMachine[], ...args: string[]) {
  return runStep(machines, { kind: "restore", args, deadline });
}

/** The same; gives what each has printed, or fails with all that went wrong. */
export function phase(machines: ListedMachine[], ...args: string[]): Promise<string[]> {
  return all(machines, { kind: "restore", args, deadline });
}

/** Runs a step on machines; gives what each has printed, or fails with all that went wrong. */
export async function all(machines: ListedMachine[], step: MachineStep): Promise<string[]> {
  const answers = await runStep(machines, step);
  const wrong = failures(machines, answers);
  if (wrong.length > 0) throw new Error(wrong.join("\n"));
  return answers.map(({ stdout }) => stdout);
}

/** The machines on which a phase succeeds; what goes wrong on others is told, where it matters. */
export async function succeed(machines: ListedMachine[], name: string, tell?: typeof say): Promise<ListedMachine[]> {
  const answers = await tryPhase(machines, name);
  for (const each of failures(machines, answers)) tell?.(`note: ${each}`);
  return machines.filter((_, i) => answers[i].status === 0);
}

/** Has machines go back to what they had; gives how many do not. One that cannot keeps none of the others from it. */
export async function rollBackMachines({
  external,
  controlPlanes,
}: ReturnType<typeof affectedMachines>): Promise<number> {
  let left = 0;
  // API servers need etcd.
  for (const group of [external, controlPlanes])
    for (const each of failures(group, await tryPhase(group, "undo"))) {
      say(`error: ${each}`);
      left++;
    }
  return left;
}

/**
 * Has all machines go back to what they had before a restore that was interrupted, also where one of them is lost by
 * now. Throws once the cluster has answered with the backup, and where there is nothing to undo.
 */
export async function undo(machines: ListedMachine[], members: ListedMachine[]): Promise<number> {
  const concerned = affectedMachines(machines, members);
  const answers = await tryPhase(concerned.all, "undoable");
  const reached = (_: unknown, i: number) => answers[i].status !== 255;
  const refused = failures(concerned.all.filter(reached), answers.filter(reached));
  if (refused.length > 0) throw new Error(refused.join("\n"));
  if (!answers.some(({ stdout }) => stdout.trim() === "stopped"))
    throw new Error("no machine that answers has anything stopped by a restore; nothing was changed");
  say("going back to what was there");
  const left = await rollBackMachines(concerned);
  say(left === 0 ? "the cluster is as it was before the restore" : "once these are replaced, the cluster is whole");
  return left === 0 ? 0 : 2;
}
