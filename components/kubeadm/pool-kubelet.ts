// A pool's kubelet settings reach its workers as a kubeadm patch, because `kubeadm join` reads all other kubelet
// settings from one ConfigMap.

import { stringify } from "yaml";
import { isTree } from "../util/yaml";
import { omitsEvictionDefaults } from "./kept-defaults";
import type { ControlPlaneOptions } from "./options";

type Fields = NonNullable<ControlPlaneOptions["kubelet"]>;

/** kubeadm applies patches in alphabetical order, so the user's numbered patches follow this file. */
export const poolPatchFile = "kubeletconfiguration-pool+merge.yaml";

/** Merges the pool's fields into the cluster's, as a JSON merge patch does. A null counts as unset. */
export function mergeKubelet(cluster: Fields = {}, pool: Fields = {}): Fields {
  const own = Object.entries(pool).filter(([, value]) => value !== undefined && value !== null);
  const merged = own.map(([key, value]) => [
    key,
    isTree(value) ? mergeKubelet(isTree(cluster[key]) ? cluster[key] : {}, value) : value,
  ]);
  return { ...cluster, ...Object.fromEntries(merged) };
}

/** Returns the text of the patch, or undefined if the pool has no settings. */
export function renderPoolPatch(cluster?: Fields, pool?: Fields): string | undefined {
  // kubeadm always enables rotateCertificates, but a patch could disable it again.
  const { rotateCertificates, ...fields } = mergeKubelet({}, pool);
  if (Object.keys(fields).length === 0) return undefined;
  const { evictionHard, mergeDefaultEvictionSettings = true } = mergeKubelet(cluster, fields);
  const eviction = fields.evictionHard && omitsEvictionDefaults(evictionHard) ? { mergeDefaultEvictionSettings } : {};
  const format = { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false, sortMapEntries: true } as const;
  return stringify({ ...fields, ...eviction }, format);
}
