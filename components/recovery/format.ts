// The copy of a cluster's settings that machines and backups keep. Every later release must be able to read it.
import { z } from "zod";
import type { Keys } from "../util/tree";

const tree = z.record(z.string(), z.any());

/** A copy contains the manifests themselves. A path could make a recovery send a local file to the cluster. */
const cluster = tree.refine(({ addons = [] }) => addons.every((addon: object) => !("file" in addon)));

export const savedSettingsSchema = z.object({
  format: z.literal(1),
  /**
   * The keys of a stack configuration with static machines. `authorities` has only certificates. `aws` is the original
   * `machines` key of an AWS stack.
   */
  config: z.object({ machines: tree, cluster, authorities: tree.optional(), aws: tree.optional() }),
  /** The paths of the secrets in `config`. */
  secrets: z.array(z.array(z.union([z.string(), z.int()]))),
});

export type SavedSettings = z.infer<typeof savedSettingsSchema>;

/** Whether a path of the stack configuration leads to the manifest of an add-on. */
export function isManifest([, option, , field]: Keys): boolean {
  return option === "addons" && field === "manifest";
}
