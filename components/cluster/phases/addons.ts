// The phases that apply the add-ons: one before the rollout, and one after it.

import type * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../addons/addons";
import type { Cluster } from "./check";
import type { Earlier } from "./results";

/** Applies the add-on that is the CNI, and the add-ons that are listed before it. */
export function applyNetworkAddons(cluster: Cluster, earlier: Earlier<"pki" | "joined">): Addons | undefined {
  return cluster.options.addons?.length ? createAddons(cluster, earlier) : undefined;
}

/**
 * Applies all other add-ons, and prunes the removed add-ons. A cluster that has never had add-ons gets no steps. Any
 * other cluster keeps the step that prunes, because the deletion of a Pulumi resource must not delete workloads.
 */
export async function applyRemainingAddons(
  cluster: Cluster,
  { pki, joined, addons, membership }: Earlier<"pki" | "joined" | "addons" | "membership">,
): Promise<pulumi.Resource[]> {
  if (addons) return [addons.applyRemaining(membership)];
  if (!(await cluster.guard.hadAddons())) return [];
  return [createAddons(cluster, { pki, joined }).applyRemaining(membership)];
}

function createAddons(
  { name, options: { addons = [] }, controlPlanes, nodes, install, generation, opts }: Cluster,
  { pki: { caCertificate }, joined }: Earlier<"pki" | "joined">,
): Addons {
  const args = { addons, controlPlanes, nodes, caCertificate, generation, proxy: install.proxy };
  return new Addons(`${name}-addons`, args, { ...opts, dependsOn: joined.nodes });
}
