import type { ListedMachine } from "../../components/remote/inventory";
import { dataDeadline } from "../../components/remote/step-kinds";
import { say } from "../lib/output";
import { failures, type MachineStep, runOrThrow, runStep } from "../lib/ssh/run-step";
import { withEach } from "../lib/ssh/ssh";

/** The phases that the header of restore.sh describes. */
export const phases = [
  "inspect",
  "check-space",
  "check",
  "compare",
  "list-revoked",
  "save-nodes",
  "has-served",
  "start-over",
  "quiesce",
  "save",
  "stop",
  "replace-data",
  "start-etcd",
  "start-api",
  "commit",
  "reapply-nodes",
  "start-controllers",
  "verify",
  "list-addons",
  "revision",
  "check-undo",
  "undo",
  "clean-up",
] as const;

type Phase = (typeof phases)[number];
type PhaseCall = [name: Phase, ...args: string[]];

/** The phases whose work grows with the data. They show their progress, and fail by themselves if they stall. */
const longPhases: Phase[] = ["check", "save", "replace-data", "start-etcd", "start-api", "reapply-nodes", "undo"];

function restoreStep(args: PhaseCall): MachineStep<"restore"> {
  const verbose = longPhases.includes(args[0]);
  return { kind: "restore", args, deadline: verbose ? dataDeadline : 900, verbose };
}

/** Returns the machines that a restore changes. External etcd machines come first, because API servers need them. */
export function affectedMachines(machines: ListedMachine[], members: ListedMachine[]) {
  const external = members.filter(({ role }) => role === "etcd");
  const controlPlanes = machines.filter(({ role }) => role === "control-plane");
  return { external, controlPlanes, all: [...external, ...controlPlanes] };
}

/** Runs a phase of restore.sh on machines. Returns the results, including failures, in the order of `machines`. */
export function tryPhase(machines: ListedMachine[], ...args: PhaseCall) {
  return runStep(machines, restoreStep(args));
}

/** Like `tryPhase`, and passes each machine its role and the components that it must have. */
export async function tryWithComponents(machines: ListedMachine[], members: ListedMachine[], name: Phase) {
  const pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
  const answers = await withEach(machines, (machine) => {
    const components = [...(members.includes(machine) ? ["etcd"] : []), ...(machine.role === "etcd" ? [] : pods)];
    return tryPhase([machine], name, machine.role, ...components);
  });
  return answers.flat();
}

/** Runs a phase of restore.sh and returns each machine's output. Throws with all errors if any machine fails. */
export function phase(machines: ListedMachine[], ...args: PhaseCall): Promise<string[]> {
  return runOrThrow(machines, restoreStep(args));
}

/** Runs a phase of restore.sh and returns the machines on which it succeeded. Passes failures to `log`, if given. */
export async function succeed(machines: ListedMachine[], name: Phase, log?: typeof say): Promise<ListedMachine[]> {
  const answers = await tryPhase(machines, name);
  for (const each of failures(machines, answers)) log?.(`note: ${each}`);
  return machines.filter((_, i) => answers[i].status === 0);
}

/** Rolls the machines back to their state before the restore, continuing after failures. Returns the failure count. */
export async function rollBackMachines({
  external,
  controlPlanes,
}: ReturnType<typeof affectedMachines>): Promise<number> {
  let left = 0;
  // Roll back the external etcd machines first, because the API servers need etcd.
  for (const group of [external, controlPlanes])
    for (const each of failures(group, await tryPhase(group, "undo"))) {
      say(`error: ${each}`);
      left++;
    }
  return left;
}

/**
 * Undoes an interrupted restore on all machines, even if a machine has been lost since. Throws if an API server has
 * already served the restored data, or if there is nothing to undo.
 */
export async function undo(machines: ListedMachine[], members: ListedMachine[]): Promise<number> {
  const affected = affectedMachines(machines, members);
  const answers = await tryWithComponents(affected.all, members, "check-undo");
  const reached = (_: unknown, i: number) => answers[i].status !== 255;
  const refused = failures(affected.all.filter(reached), answers.filter(reached));
  if (refused.length > 0) throw new Error(refused.join("\n"));
  if (!answers.some(({ stdout }) => stdout.trim() === "stopped"))
    throw new Error("no reachable machine has an interrupted restore to undo; nothing was changed");
  say("rolling back to the state before the restore");
  const left = await rollBackMachines(affected);
  say(
    left === 0
      ? "the cluster is back in its state before the restore"
      : "the rollback failed on the machines above; replace them to make the cluster healthy again",
  );
  return left === 0 ? 0 : 2;
}
