// Reads from the Pulumi state what must be known about a VM before it is registered.

import * as pulumi from "@pulumi/pulumi";
import { type ResourceKind, stepName } from "../../remote/step-kinds";
import { memoize } from "../../util/memoize";
import { storedOutputs, urnOf } from "../../util/sdk-internals";

/** The outputs of a component's resources in the state, by resource name. */
export type StoredChildren = Map<string, { id?: string; triggers?: unknown[] } | undefined>;

/** Returns the stored children of `component`, and of all components with the same type and parent types. */
export async function readStoredChildren(component: pulumi.Resource): Promise<StoredChildren> {
  const [urn, { urns, children }] = await Promise.all([urnOf(component), storedOutputs().then(indexState)]);
  // With an alias, the component had different parents. Otherwise, other parents mean a different component.
  const key = urns.has(urn) ? urn.split("::")[2] : pulumi.resourceType(component).split(":")[2];
  return children.get(key) ?? new Map();
}

/** Groups the resources by the types of their parents, and also by the class of their direct parent. */
const indexState = memoize((state: [string, unknown][]) => {
  const children = new Map<string, StoredChildren>();
  for (const [urn, outputs] of state) {
    const [, , types, name] = urn.split("::");
    // An EC2 network interface has the name of its instance.
    if (types.endsWith(":NetworkInterface")) continue;
    const parents = types.split("$").slice(0, -1).join("$");
    for (const key of [parents, parents.replace(/.*:/, "")])
      children.set(key, (children.get(key) ?? new Map()).set(name, outputs));
  }
  return { urns: new Set(state.map(([urn]) => urn)), children };
});

/** Returns the first trigger of a stored step of the component `name`. */
export function findTrigger(children: StoredChildren, kind: ResourceKind, name: string): unknown {
  return children.get(stepName(kind, name))?.triggers?.[0];
}
