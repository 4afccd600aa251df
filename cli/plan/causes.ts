import { joinRoles } from "./slots";
import type { Cause, Step } from "./step";
import { compareTrigger, compareTriggers, position, triggerOf } from "./triggers";
import { type Comparison, compare, isComputed, overall } from "./values";

const hooks: Step["kind"][] = [
  "removeControlPlane",
  "removeEtcd",
  "removeWorker",
  "removeBalancer",
  "releaseVirtualIp",
];
const settings: Step["kind"][] = ["balancerSettings", "etcdSettings", "controlPlaneSettings", "workerSettings"];

/** Sets the cause of every replaced step of one cluster. */
export function withCauses(steps: Step[]): Step[] {
  const byMachine = new Map<string, Step[]>();
  for (const step of steps) {
    const { machine } = step;
    if (machine !== undefined) byMachine.set(machine, [...(byMachine.get(machine) ?? []), step]);
  }
  const settingsResources = steps.filter(({ kind, op }) => settings.includes(kind) && op === "replace");
  const causeOf = (step: Step): Cause =>
    identityPosition(step) === undefined
      ? overall(compareTriggers(step))
      : machineCause(step, byMachine.get(step.machine ?? "") ?? []);
  return steps.map((step) =>
    step.op === "replace" ? { ...step, cause: causeOf(step), settings: settingsCause(step, settingsResources) } : step,
  );
}

/**
 * Whether the arguments or files of a remote step change. A rollout or a load balancer also has the ID of a `-settings`
 * resource as a trigger. Every replacement gives that resource a new ID, which counts only if the settings differ.
 */
function settingsCause(step: Step, settingsResources: Step[]): Comparison {
  const isRollout = ({ component }: Step) => component.name === "Rollout";
  const own = settingsResources.filter((each) => isRollout(each) === isRollout(step));
  const newIdOnly = own.length > 0 && !own.some((each) => compareTriggers(each).includes("different"));
  const parts = compareTriggers(step).filter((part, index) => {
    if (index === position.machine) return part === "different";
    const value = triggerOf(step.after, index);
    const isId = index > position.files && (isComputed(value) || /^[0-9a-f]{12}$/.test(`${value}`));
    return !(isId && newIdOnly);
  });
  return overall(parts);
}

/** The trigger that identifies the step's machine, for steps whose meaning depends on it. */
function identityPosition({ kind }: Step): number | undefined {
  if (kind === "configureBalancer") return position.machine;
  return (kind !== undefined && kind in joinRoles) || hooks.includes(kind) ? 0 : undefined;
}

/** Whether the resource is a machine itself, as opposed to a step that runs on it. */
function isMachine({ component, type }: Step): boolean {
  return component.name === "LabMachines" || (component.name === "AwsInstance" && type === "Instance");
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
const isHook = ({ kind }: Step): boolean => hooks.includes(kind);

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
