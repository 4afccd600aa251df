import { identifyStep, vmComponents } from "../../../components/remote/step-kinds";
import { classOf, parseUrn } from "../../../components/util/urn";
import { withCauses } from "./causes";
import type { Preview, Resource } from "./preview";
import type { Step } from "./step";
import { ownerOf, parentsIn, withCurrentTypes } from "./urn";

/** The Pulumi providers that kubeadm-ha uses. A child resource of any other provider comes from the user's program. */
const stepProviders = /^(command|tls|aws):/;

/** Components that belong to a single machine. */
const perMachineComponents = [
  "Host",
  "Software",
  "EtcdSoftware",
  "ControlPlane",
  "Worker",
  "LoadBalancer",
  ...vmComponents,
];

/** Components that create the machines of a cluster. */
const machineProviders = ["AwsMachines", "LabMachines", "VirtualMachines"];

/** A kubeadm-ha component resource. `owner` is the URN of the top-level kubeadm-ha component, usually the cluster. */
export type Component = Resource & Pick<Step, "owner">;

export interface Parts {
  steps: Step[];
  components: Component[];
  /** Resources that do not belong to our components. */
  others: Resource[];
}

/** Splits the resources of a preview into kubeadm-ha components, their child resources, and all other resources. */
export function splitResources(read: Preview): Parts {
  const preview = withCurrentTypes(read);
  const parentOf = parentsIn(preview);
  const resources = new Map(preview.resources.map((resource) => [resource.urn, resource]));
  const parts: Parts = { steps: [], components: [], others: [] };
  for (const resource of preview.resources) {
    // Skip this resource type, because it only stores data in the Pulumi state and changes nothing on a machine.
    if (classOf(resource.urn) === "StateRecord") continue;
    const owner = ownerOf(resource.urn, parentOf);
    const isUsersVm = classOf(parentOf(resource.urn)) === "VirtualMachine";
    if (owner !== undefined && classOf(resource.urn) !== undefined) parts.components.push({ ...resource, owner });
    else if (owner !== undefined && (stepProviders.test(parseUrn(resource.urn).type) || isUsersVm))
      parts.steps.push(describeStep(resource, owner, parentOf(resource.urn), resources));
    else parts.others.push(resource);
  }
  const { steps, ...rest } = withMachines({ ...parts, steps: markRestarted(parts.steps) });
  const owners = [...new Set(steps.map(({ owner }) => owner))];
  return { ...rest, steps: owners.flatMap((owner) => withCauses(steps.filter((step) => step.owner === owner))) };
}

function markRestarted(steps: Step[]): Step[] {
  const restarts = steps.filter(({ kind, op }) => kind === "beginResize" && (op === "create" || op === "replace"));
  const vms = new Set(restarts.map(({ after }) => after?.parent));
  return steps.map((step) => (vms.has(step.after?.parent) ? { ...step, isRestarted: true } : step));
}

function describeStep(resource: Resource, owner: string, parent: string, resources: Map<string, Resource>): Step {
  const { type, name } = parseUrn(resource.urn);
  const above = parseUrn(parent).name;
  const rest = name === above ? "" : name.replace(`${above}-`, "");
  const component = classOf(parent) ?? "";
  const { before, after } = resources.get(parent) ?? {};
  const isCommand = type.startsWith("command:");
  const known = isCommand ? identifyStep(component, rest) : undefined;
  const container = isCommand && component === "LabMachines" && rest !== "network" ? rest : undefined;
  return {
    ...resource,
    owner,
    component: { name: component, before: before?.inputs, after: after?.inputs },
    type: type.split(":")[2],
    key: rest,
    kind: known?.kind,
    addon: known?.addon,
    machine: perMachineComponents.includes(component)
      ? above.replace(`${parseUrn(owner).name}-`, "")
      : (known?.machine ?? container),
  };
}

/**
 * Assigns the resources that create machines (VMs or lab containers) to the cluster that uses the machines.
 * They are not children of the cluster component, so the cluster is found through resource dependencies.
 */
function withMachines({ steps, components, others }: Parts): Parts {
  const owners = new Map(steps.map(({ urn, owner }) => [urn, owner]));
  const clusters = new Map<string, string>();
  for (const { owner, before, after } of steps.filter((step) => !machineProviders.includes(classOf(step.owner) ?? "")))
    for (const urn of [before, after].flatMap((state) => state?.dependencies ?? [])) {
      const other = owners.get(urn);
      if (other !== undefined && other !== owner && machineProviders.includes(classOf(other) ?? ""))
        clusters.set(other, owner);
    }
  // Pulumi's streaming JSON output omits dependencies. If the stack has only one cluster, assign all machines to it.
  const all = [...new Set(steps.map(({ owner }) => owner))];
  const [only, ...more] = all.filter((owner) => !machineProviders.includes(classOf(owner) ?? ""));
  if (only !== undefined && more.length === 0) for (const owner of all) clusters.set(owner, only);
  const reassign = <T extends { owner: string }>(each: T) => ({
    ...each,
    owner: clusters.get(each.owner) ?? each.owner,
  });
  return { steps: steps.map(reassign), components: components.map(reassign), others };
}

/** The new inputs of a component, or its old inputs if the component is deleted. */
export function inputsOf(component?: Component): Record<string, unknown> {
  return (component?.after ?? component?.before)?.inputs ?? {};
}
