import { type Cause, withCauses } from "./causes";
import { classOf, ownerOf, parentsIn, parseUrn, withCurrentTypes } from "./places";
import type { Preview, Resource } from "./preview";
import type { Comparison } from "./values";

type Inputs = Record<string, unknown>;

/** A resource below one of our components: what it is a step of, and of which machine. */
export interface Step extends Resource {
  /** The URN of the outermost of our components that it is in: a cluster, say. */
  owner: string;
  /** The one that it is in itself: its class and its inputs. */
  component: { name: string; before?: Inputs; after?: Inputs };
  /** What follows the component's name in its own; before that its type, where it is no Command. */
  key: string;
  /** The machine that the component is called after. */
  machine?: string;
  /** For a replaced step: whether its subject changes. */
  cause?: Cause;
  /** For a replaced remote step: whether its arguments or files change. */
  settings?: Comparison;
}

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
  return {
    ...resource,
    owner,
    component: { name: component, before: before?.inputs, after: after?.inputs },
    key: type.startsWith("command:") ? rest : `${type.split(":").pop()} ${rest}`,
    machine: ofOneMachine.includes(component) ? above.replace(`${parseUrn(owner).name}-`, "") : undefined,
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
