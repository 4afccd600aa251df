import type { KubeadmClusterArgs } from "../../components";

/** Options that are merged with their defaults key by key. */
const maps = ["kubelet", "kubeProxy"] as const;

/** Options whose entries are appended to their defaults. */
const lists = ["ignorePreflightErrors"] as const;

/**
 * Applies the user's cluster options on top of the defaults for the selected `machines.source`. The options in `maps`
 * and `lists` are merged with their defaults. Any other option replaces its default completely.
 */
export function withDefaults<Options extends Partial<KubeadmClusterArgs>>(
  options: Options,
  defaults: Partial<KubeadmClusterArgs>,
): Partial<KubeadmClusterArgs> & Options {
  const merged = { ...defaults, ...options };
  for (const key of maps) merged[key] = { ...defaults[key], ...options[key] };
  for (const key of lists) {
    const all = [...(defaults[key] ?? []), ...(options[key] ?? [])];
    merged[key] = all.length > 0 ? [...new Set(all)] : undefined;
  }
  return merged;
}
