import { identifyStep } from "../../components/remote/step-kinds";
import { withCauses } from "./causes";
import type { Preview, Resource } from "./preview";
import type { Step } from "./step";
import { classOf, ownerOf, parentsIn, parseUrn, withCurrentTypes } from "./urn";

/** What the steps of our components are made of; whatever else is in one was put there by the program. */
const ours = /^(command|tls|aws):/;

/** Components of one machine each. */
const ofOneMachine = ["Host", "Software", "EtcdSoftware", "ControlPlane", "Worker", "LoadBalancer", "AwsInstance"];

/** What makes machines, for the cluster that they are in. */
const ofMachines = ["AwsMachines", "LabMachines"];

/** One of our components, and the outermost that it is in. */
export type Component = Resource & Pick<Step, "owner">;

/** A preview by whose its resources are. */
interface Parts {
  /** The steps of our components. */
  steps: Step[];
  /** Our components themselves. */
  components: Component[];
  /** What is none of ours. */
  others: Resource[];
}

/** Sorts resources by whose they are. */
export function partsOf(read: Preview): Parts {
  const preview = withCurrentTypes(read);
  const parentOf = parentsIn(preview);
  const resources = new Map(preview.resources.map((resource) => [resource.urn, resource]));
  const parts: Parts = { steps: [], components: [], others: [] };
  for (const resource of preview.resources) {
    // A StateRecord only stores data in the state for later runs.
    if (classOf(resource.urn) === "StateRecord") continue;
    const owner = ownerOf(resource.urn, parentOf);
    if (owner !== undefined && classOf(resource.urn) !== undefined) parts.components.push({ ...resource, owner });
    else if (owner !== undefined && ours.test(parseUrn(resource.urn).type))
      parts.steps.push(stepOf(resource, owner, parentOf(resource.urn), resources));
    else parts.others.push(resource);
  }
  const { steps, ...rest } = withMachines(parts);
  const owners = [...new Set(steps.map(({ owner }) => owner))];
  return { ...rest, steps: owners.flatMap((owner) => withCauses(steps.filter((step) => step.owner === owner))) };
}

function stepOf(resource: Resource, owner: string, parent: string, resources: Map<string, Resource>): Step {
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
    machine: ofOneMachine.includes(component)
      ? above.replace(`${parseUrn(owner).name}-`, "")
      : (known?.machine ?? container),
  };
}

/** Machines that were made for a cluster are told of with it: its steps wait for them. */
function withMachines({ steps, components, others }: Parts): Parts {
  const owners = new Map(steps.map(({ urn, owner }) => [urn, owner]));
  const clusters = new Map<string, string>();
  for (const { owner, before, after } of steps)
    for (const urn of [before, after].flatMap((state) => state?.dependencies ?? [])) {
      const other = owners.get(urn);
      if (other !== undefined && other !== owner && ofMachines.includes(classOf(other) ?? ""))
        clusters.set(other, owner);
    }
  // The streaming form has no dependencies; then they are the only cluster's, if there is one.
  const all = [...new Set(steps.map(({ owner }) => owner))];
  const [only, ...more] = all.filter((owner) => !ofMachines.includes(classOf(owner) ?? ""));
  if (only !== undefined && more.length === 0) for (const owner of all) clusters.set(owner, only);
  const settled = <T extends { owner: string }>(each: T) => ({
    ...each,
    owner: clusters.get(each.owner) ?? each.owner,
  });
  return { steps: steps.map(settled), components: components.map(settled), others };
}

/** The inputs of a component as it is to be, or was where it goes. */
export function inputsOf(component?: Component): Record<string, unknown> {
  return (component?.after ?? component?.before)?.inputs ?? {};
}
