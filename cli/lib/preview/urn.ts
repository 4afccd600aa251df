import { classOf, parseUrn } from "../../../components/util/urn";
import type { Preview, State } from "./preview";

/** The placeholder name of a component that the preview omits and whose name cannot be inferred. */
const unnamed = "?";

/**
 * Rewrites the component types in all URNs to `kubeadm-ha:index:*`. Version 0.1 used other module names than `index`. A
 * resource that is deleted during the upgrade from 0.1 still has those old types in its URN.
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
 * Returns a function that maps a URN to the URN of its parent, or to "" for the stack.
 *
 * If the preview omits a component, its parent is inferred: the component's URN contains the types of its ancestors,
 * and its name starts with the name of its parent.
 */
export function parentsIn({ resources }: Preview): (urn: string) => string {
  const known = new Map(resources.map(({ urn, before, after }) => [urn, (after ?? before)?.parent ?? ""]));
  const byTypes = new Map<string, string[]>();
  for (const urn of new Set([...known.keys(), ...known.values()])) {
    const types = parseUrn(urn).qualifiedType;
    byTypes.set(types, [...(byTypes.get(types) ?? []), urn]);
  }
  return (urn) => {
    const parent = known.get(urn);
    if (parent !== undefined) return parent;
    const { stack, within, name } = parseUrn(urn);
    if (within.length === 0) return "";
    const types = within.join("$");
    const candidates = (byTypes.get(types) ?? []).filter((other) => `${name}-`.startsWith(`${parseUrn(other).name}-`));
    return candidates.length === 1 ? candidates[0] : [stack, types, unnamed].join("::");
  };
}

/** Returns the URN of the outermost kubeadm-ha component among a resource and its ancestors, if there is one. */
export function ownerOf(urn: string, parentOf: (urn: string) => string): string | undefined {
  let owner: string | undefined;
  for (let at = urn; at !== ""; at = parentOf(at)) if (classOf(at) !== undefined) owner = at;
  return owner;
}

/** The type and name of a resource, such as `aws:s3/bucket:Bucket logs`. */
export function titleOf(urn: string): string {
  const { type, name } = parseUrn(urn);
  return `${type} ${name}`;
}
