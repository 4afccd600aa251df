import type * as pulumi from "@pulumi/pulumi";
import { Addons } from "../../addons/addons";
import type { Created } from "./create";
import type { Cluster } from "./prepare";

export interface StartedAddons {
  network?: Addons["network"];
  /** Applies the add-ons that follow the CNI, after the given resource. Resolves to the steps to wait for. */
  finish(after: pulumi.Resource): Promise<pulumi.Resource[]>;
}

/**
 * Applies the add-ons up to the CNI. A cluster that has never had add-ons gets no steps. A cluster that `hadAddons`
 * keeps the step that prunes them, because the deletion of a Pulumi resource must not delete workloads.
 */
export function startAddons(
  { name, options: { addons = [] }, controlPlanes, nodes, install, generation, opts }: Cluster,
  { pki: { caCertificate }, joined }: Pick<Created, "pki" | "joined">,
  hadAddons: Promise<boolean>,
): StartedAddons {
  const args = { addons, controlPlanes, nodes, caCertificate, generation, proxy: install.proxy };
  const create = (): Addons => new Addons(`${name}-addons`, args, { ...opts, dependsOn: joined.nodes });
  if (addons.length === 0) return { finish: async (after) => ((await hadAddons) ? [create().finish(after)] : []) };
  const started = create();
  return { network: started.network, finish: async (after) => [started.finish(after)] };
}
