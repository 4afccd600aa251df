import type { Preview, State } from "./preview";

/** What a URN tells of a resource. */
interface Urn {
  /** What is before the types: stack and project. */
  stack: string;
  /** The types of what it is in, outermost first. */
  within: string[];
  /** Its type, e.g. `command:remote:Command`. */
  type: string;
  /** Its name. */
  name: string;
}

/** The name of a component that a preview leaves out, where nothing tells it. */
const unnamed = "?";

/** Reads `urn:pulumi:<stack>::<project>::<type>$<type>::<name>`. */
export function parseUrn(urn: string): Urn {
  const [stack, project, types = "", ...name] = urn.split("::");
  const within = types.split("$");
  return { stack: `${stack}::${project}`, type: within.pop() ?? "", within, name: name.join("::") };
}

/** The class of one of our components, e.g. `ControlPlane`; undefined for anything else. */
export function classOf(urn: string): string | undefined {
  return /^kubeadm-ha:[\w-]+:(\w+)$/.exec(parseUrn(urn).type)?.[1];
}

/**
 * Gives our components their current types. Version 0.1 had one module per folder, and a resource that is deleted
 * during the upgrade still names its parents by those types.
 */
export function withCurrentTypes(preview: Preview): Preview {
  const current = (urn: string) => urn.replaceAll(/(::|\$)kubeadm-ha:[\w-]+:(?=\w+(::|\$))/g, "$1kubeadm-ha:index:");
  const state = (each?: State) =>
    each && { ...each, parent: current(each.parent), dependencies: each.dependencies.map(current) };
  const resources = preview.resources.map((each) => ({
    ...each,
    urn: current(each.urn),
    before: state(each.before),
    after: state(each.after),
  }));
  return { ...preview, resources };
}

/**
 * What each resource is in, by URN; "" for the stack. Of a component that the preview leaves out the URN has the types
 * of what it is in, and its name begins with the name of that.
 */
export function parentsIn({ resources }: Preview): (urn: string) => string {
  const known = new Map(resources.map(({ urn, before, after }) => [urn, (after ?? before)?.parent ?? ""]));
  const byTypes = new Map<string, string[]>();
  for (const urn of new Set([...known.keys(), ...known.values()])) {
    const { within, type } = parseUrn(urn);
    const types = [...within, type].join("$");
    byTypes.set(types, [...(byTypes.get(types) ?? []), urn]);
  }
  return (urn) => {
    const parent = known.get(urn);
    if (parent !== undefined) return parent;
    const { stack, within, name } = parseUrn(urn);
    if (within.length === 0) return "";
    const types = within.join("$");
    const fitting = (byTypes.get(types) ?? []).filter((other) => `${name}-`.startsWith(`${parseUrn(other).name}-`));
    return fitting.length === 1 ? fitting[0] : [stack, types, unnamed].join("::");
  };
}

/** The outermost of our components that a resource is in, or that it is itself; undefined for what is none of ours. */
export function ownerOf(urn: string, parentOf: (urn: string) => string): string | undefined {
  let owner: string | undefined;
  for (let at = urn; at !== ""; at = parentOf(at)) if (classOf(at) !== undefined) owner = at;
  return owner;
}
