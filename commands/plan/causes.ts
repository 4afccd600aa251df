import type { Step } from "./steps";
import { compareTrigger, compareTriggers, position, triggerOf } from "./triggers";
import { type Comparison, compare, isComputed, overall } from "./values";

/**
 * Whether the subject of a replaced step changes. The subject is the machine for a join, a removal hook or a load
 * balancer, the generation for a step that runs once per cluster, and the settings for any other step.
 *
 * A replacement alone proves nothing: Pulumi also replaces a step for `--replace`, for a new provider, and for a value
 * that becomes secret or plain. `unrecorded` means that version 0.1 created the step and stored no machine identity.
 */
export type Cause = Comparison | "unrecorded";

/** Sets the cause of every replaced step of one cluster. */
export function withCauses(steps: Step[]): Step[] {
  const byMachine = new Map<string, Step[]>();
  for (const step of steps) {
    const machine = machineOf(step);
    if (machine !== undefined) byMachine.set(machine, [...(byMachine.get(machine) ?? []), step]);
  }
  const notes = steps.filter(({ key, op }) => key.endsWith("-settings") && op === "replace");
  const causeOf = (step: Step): Cause =>
    identityPosition(step) === undefined
      ? overall(compareTriggers(step))
      : machineCause(step, byMachine.get(machineOf(step) ?? "") ?? []);
  return steps.map((step) =>
    step.op === "replace" ? { ...step, cause: causeOf(step), settings: settingsCause(step, notes) } : step,
  );
}

/**
 * Whether the arguments or files of a remote step change. A rollout or a load balancer also has the ID of a `-settings`
 * resource as a trigger. Every replacement gives that resource a new ID, which counts only if the settings differ.
 */
function settingsCause(step: Step, notes: Step[]): Comparison {
  const isRollout = ({ component }: Step) => component.name === "Rollout";
  const own = notes.filter((note) => isRollout(note) === isRollout(step));
  const newIdOnly = own.length > 0 && !own.some((note) => compareTriggers(note).includes("different"));
  const parts = compareTriggers(step).filter((part, index) => {
    if (index === position.machine) return part === "different";
    const value = triggerOf(step.after, index);
    const isId = index > position.files && (isComputed(value) || /^[0-9a-f]{12}$/.test(`${value}`));
    return !(isId && newIdOnly);
  });
  return overall(parts);
}

/** The trigger that identifies the step's machine, for steps whose meaning depends on it. */
function identityPosition({ component, key }: Step): number | undefined {
  if (component.name === "LoadBalancer" && key === "configure") return position.machine;
  return roles.includes(component.name) && /(^|-)(join|leave|farewell)$/.test(key) ? 0 : undefined;
}

const roles = ["ControlPlane", "EtcdCluster", "Worker", "LoadBalancer", "VirtualAddress"];

/** Whether the resource is a machine itself, as opposed to a step that runs on it. */
function isMachine({ component, key }: Step): boolean {
  return component.name === "LabMachines" || (component.name === "AwsInstance" && key.startsWith("Instance "));
}

function machineOf(step: Step): string | undefined {
  if (step.component.name === "LabMachines") return step.key;
  return step.machine ?? /^(.+)-(?:join|leave|farewell)$/.exec(step.key)?.[1];
}

/** Compares the machine of a step. If the step hides the identity, uses the other resources of the same machine. */
function machineCause(step: Step, related: Step[]): Cause {
  if (related.some((other) => isMachine(other) && other.op === "replace")) return "different";
  const own = ownMachineCause(step);
  if (own === "same" || own === "different") return own;
  if (related.some((other) => isMachine(other) && other.op === "create")) return "different";
  const hook = related.find((other) => other !== step && isHook(other) && other.op === "replace");
  if (hook === undefined) return own;
  // After a failed run, the hook and the step can refer to different machines.
  const [former, hooked] = [step, hook].map((each) => triggerOf(each.before, identityPosition(each) ?? 0));
  if (own === "unknown" && compare(former, hooked) === "different") return own;
  return ownMachineCause(hook);
}

/** Whether the step runs a command when its machine is removed. */
const isHook = ({ component, key }: Step) => roles.includes(component.name) && /(^|-)(leave|farewell)$/.test(key);

function ownMachineCause(step: Step): Cause {
  if (!isHook(step) && step.before?.inputs.triggers === undefined) return "unrecorded";
  const index = identityPosition(step) ?? 0;
  const result = compareTrigger(step, index);
  if (result !== "unknown" || isComputed(triggerOf(step.after, index))) return result;
  // The standard input of a hook contains the machine's identity, and is secret on both sides.
  if (isHook(step) && step.diff.length > 0 && !step.diff.includes("stdin")) return "same";
  // The `owner` file of a load balancer contains the identity too, and its fingerprint is not secret.
  const [former, present] = [step.before, step.after].map(
    (state) => (triggerOf(state, position.files) as { owner?: unknown } | undefined)?.owner,
  );
  return former !== undefined && compare(former, present) === "same" ? "same" : "unknown";
}
