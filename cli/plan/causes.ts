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

/** For each resource of one cluster that Pulumi replaces, records in `cause` and `settings` what really changes. */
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
 * Whether the script arguments or input files of a replaced remote Command change.
 *
 * Commands that update a node or a load balancer also have the ID of a `-settings` resource as a trigger. That ID
 * changes whenever the `-settings` resource is replaced, so a new ID is ignored unless the settings really differ.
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

/**
 * Returns the index in `triggers` of the machine's instance ID, for a Command that joins or removes a machine or
 * configures a load balancer. Returns undefined for other resources.
 */
function identityPosition({ kind }: Step): number | undefined {
  if (kind === "configureBalancer") return position.machine;
  return (kind !== undefined && kind in joinRoles) || hooks.includes(kind) ? 0 : undefined;
}

/** Whether the resource is a machine itself (an EC2 instance or a lab container), not a Command that runs on it. */
function isMachine({ component, type }: Step): boolean {
  return component.name === "LabMachines" || (component.name === "AwsInstance" && type === "Instance");
}

/**
 * Determines whether a replaced Command now runs on a different machine. If the preview hides the instance ID in the
 * Command's triggers, checks `related`, the other resources for the same machine name.
 */
function machineCause(step: Step, related: Step[]): Cause {
  if (related.some((other) => isMachine(other) && other.op === "replace")) return "different";
  const own = ownMachineCause(step);
  if (own === "same" || own === "different") return own;
  if (related.some((other) => isMachine(other) && other.op === "create")) return "different";
  const hook = related.find((other) => other !== step && isHook(other) && other.op === "replace");
  if (hook === undefined) return own;
  // After a failed update, `hook` and `step` can have different instance IDs in the state. `hook` then gives no
  // information about the machine of `step`.
  const [former, hooked] = [step, hook].map((each) => triggerOf(each.before, identityPosition(each) ?? 0));
  if (own === "unknown" && compare(former, hooked) === "different") return own;
  return ownMachineCause(hook);
}

/** Whether the resource is a removal hook: a Command that runs a script only when its machine is removed. */
const isHook = ({ kind }: Step): boolean => hooks.includes(kind);

function ownMachineCause(step: Step): Cause {
  if (!isHook(step) && step.before?.inputs.triggers === undefined) return "unrecorded";
  const index = identityPosition(step) ?? 0;
  const result = compareTrigger(step, index);
  if (result !== "unknown" || isComputed(triggerOf(step.after, index))) return result;
  // The `stdin` of a removal Command contains the instance ID. The preview hides `stdin`, but if the provider reports
  // no change to it, the machine is the same.
  if (isHook(step) && step.diff.length > 0 && !step.diff.includes("stdin")) return "same";
  // A load balancer's input file `owner` also contains the instance ID. The fingerprint of that file is not secret, so
  // compare the old and new fingerprints.
  const [former, present] = [step.before, step.after].map(
    (state) => (triggerOf(state, position.files) as { owner?: unknown } | undefined)?.owner,
  );
  return former !== undefined && compare(former, present) === "same" ? "same" : "unknown";
}
