import { resolve } from "node:path";
import { isTree } from "../../components/util/yaml";

/** Resolves the `file` of each add-on against `directory`, in a configuration that has not been validated yet. */
export function withAddonPaths(raw: Record<string, unknown>, directory: string): Record<string, unknown> {
  const { cluster } = raw;
  if (!isTree(cluster) || !Array.isArray(cluster.addons)) return raw;
  const addons = cluster.addons.map((addon) =>
    typeof addon?.file === "string" ? { ...addon, file: resolve(directory, addon.file) } : addon,
  );
  return { ...raw, cluster: { ...cluster, addons } };
}
