import { predictRestarts } from "./restarts";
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
const settings: Step["kind"][] = [
  "balancerSettings",
  "etcdSettings",
  "controlPlaneSettings",
  "workerSettings",
  "poolSettings",
];

/**
 * Compares the old and new `triggers` of each resource that Pulumi replaces, and adds the results to the resource.
 * Pulumi can also replace a resource whose triggers are unchanged, for example with `--replace`.
 */
export function withCauses(steps: Step[]): Step[] {
  const byMachine = new Map<string, Step[]>();
  for (const step of steps) {
    const { machine } = step;
    if (machine !== undefined) byMachine.set(machine, [...(byMachine.get(machine) ?? []), step]);
  }
  const trackers = steps.filter(({ kind }) => settings.includes(kind));
  const settingsResources = trackers.filter(({ op }) => op === "replace");
  const causeOf = (step: Step): Cause =>
    identityPosition(step) === undefined
      ? overall(compareTriggers(step))
      : machineCause(step, byMachine.get(step.machine ?? "") ?? []);
  return steps.map((step) =>
    step.op === "replace"
      ? {
          ...step,
          cause: causeOf(step),
          settings: settingsCause(step, settingsResources),
          restarts: predictRestarts(step, trackers),
        }
      : step,
  );
}

/**
 * Compares the old and new script arguments and input files of a remote Command that Pulumi replaces.
 *
 * A Command that updates a node or a load balancer has one more trigger: the ID of a helper resource, `*-settings`,
 * that tracks the shared configuration. A new ID counts as a change only if that configuration differs too.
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

/** Whether the resource is a machine itself (a VM or a lab container), not a Command that runs on it. */
function isMachine({ component, type, kind }: Step): boolean {
  if (component.name === "VirtualMachine") return kind === undefined && type !== "PrivateKey";
  return component.name === "LabMachines" || (component.name === "AwsInstance" && type === "Instance");
}

/**
 * Determines whether a replaced Command now runs on a different machine. If the preview hides the instance ID in the
 * Command's triggers, the answer comes from the other resources that have the same machine name.
 */
function machineCause(step: Step, related: Step[]): Cause {
  if (related.some((other) => isMachine(other) && other.op === "replace")) return "different";
  const own = ownMachineCause(step);
  if (own === "same" || own === "different") return own;
  if (related.some((other) => isMachine(other) && other.op === "create")) return "different";
  // A load balancer on a control-plane node stays on the same machine if that node does not join again.
  const stays = related.some(({ kind, op }) => kind === "joinControlPlane" && op === "same");
  if (step.kind === "configureBalancer" && stays) return "same";
  const hook = related.find((other) => other !== step && isHook(other) && other.op === "replace");
  if (hook === undefined) return own;
  // Fall back to the instance ID in the Command that removes this machine. That works only if both Commands have the
  // same instance ID in the state. After a failed update, their IDs can differ.
  const [former, hooked] = [step, hook].map((each) => triggerOf(each.before, identityPosition(each) ?? 0));
  if (own === "unknown" && compare(former, hooked) === "different") return own;
  return ownMachineCause(hook);
}

/** Whether the resource is a Command that runs a script only when its machine is removed. */
const isHook = ({ kind }: Step): boolean => hooks.includes(kind);

function ownMachineCause(step: Step): Cause {
  if (!isHook(step) && step.before?.inputs.triggers === undefined) return "unrecorded";
  const index = identityPosition(step) ?? 0;
  const result = compareTrigger(step, index);
  if (result !== "unknown" || isComputed(triggerOf(step.after, index))) return result;
  // A Command that removes a machine also has the instance ID in its `stdin`. The preview hides `stdin`, but if the
  // provider reports no change to `stdin`, the machine is the same.
  if (isHook(step) && step.diff.length > 0 && !step.diff.includes("stdin")) return "same";
  // The Command that configures a load balancer also sends the instance ID in a file named `owner`. The preview shows
  // the hash of that file, so compare the old and new hashes.
  const [former, present] = [step.before, step.after].map(
    (state) => (triggerOf(state, position.files) as { owner?: unknown } | undefined)?.owner,
  );
  return former !== undefined && compare(former, present) === "same" ? "same" : "unknown";
}
