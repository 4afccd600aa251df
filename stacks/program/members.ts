import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { KubeadmClusterArgs } from "../../components";
import { type ClusterRecord, stackContexts } from "../../components/cluster/guard";
import { previousOutputs } from "../../components/util/sdk-internals";
import { versionPattern } from "../../components/util/versions";
import { sourceOf } from "./machine-providers";
import { configPaths } from "./machine-providers/lists";
import type { Config } from "./schema";

type Lists = Pick<Config, "machines" | "cluster">;

/**
 * Makes the cluster's change guards use configuration keys in their messages. If the state has no record of the
 * cluster, the guards use the outputs of the previous update instead.
 */
export function inStack(args: KubeadmClusterArgs, config: Lists): KubeadmClusterArgs {
  stackContexts.set(args, {
    paths: configPaths,
    formerRecord: () => recordFromOutputs(config, args.generation ?? "1"),
  });
  return args;
}

/** The stack output `members`. */
export function membersOf<Address>(
  { machines, cluster: { generation = "1" } }: Lists,
  controlPlanes: { name: string; address?: Address }[],
  etcd: { name: string; address?: Address }[],
) {
  const kinds = sourceOf(machines).kinds?.(machines) ?? {};
  const members = (list: typeof etcd) => list.map(({ name, address }) => ({ name, address, kind: kinds[name] }));
  // Use the configured generation, not the source's default. The default changes only when the source replaces all
  // machines, and they keep their names in that case.
  return { generation, controlPlanes: members(controlPlanes), etcd: members(etcd) };
}

/** Earlier versions recorded only the CPU architecture as the kind. That is too little to detect a replacement. */
const kind = z
  .string()
  .optional()
  .transform((recorded) => (recorded === "x86_64" || recorded === "arm64" ? undefined : recorded));
const list = z.array(z.object({ name: z.string(), address: z.string(), kind }));
const shape = z.object({
  members: z.object({ generation: z.string(), controlPlanes: list, etcd: list }),
  version: z.string().regex(versionPattern).optional(),
  endpoint: z.string().optional(),
});

/** Builds a record from the stack outputs `members`, `version` and `endpoint` of the previous update, if present. */
async function recordFromOutputs({ machines, cluster }: Lists, generation: string): Promise<ClusterRecord | undefined> {
  const stack = pulumi.runtime.getStackResource();
  const outputs = stack === undefined ? {} : await previousOutputs(stack);
  if (outputs.members === undefined) return undefined;
  const parsed = shape.safeParse(outputs);
  if (!parsed.success)
    throw new pulumi.RunError(
      "the stack outputs members, version and endpoint cannot be read, so this update cannot be checked\n" +
        `  found: unexpected content in ${parsed.error.issues.map(({ path }) => path.join(".")).join(", ")}\n` +
        "  expected: outputs that kubeadm-ha has written\n" +
        "  to do: use the version that last updated the stack, or remove members from the outputs with " +
        "'pulumi state edit'",
    );
  const { members, version, endpoint } = parsed.data;
  // The outputs hold the configured generation, and kinds in the source's format. Only whether they changed matters.
  if (members.generation !== (cluster.generation ?? "1")) return undefined;
  const kinds = sourceOf(machines).kinds?.(machines) ?? {};
  const converted = (machines: z.infer<typeof list>) =>
    machines.map(({ name, address, kind = kinds[name] }) => ({
      name,
      address,
      kind: kind === kinds[name] ? undefined : "changed",
    }));
  return {
    generation,
    controlPlanes: converted(members.controlPlanes),
    etcd: converted(members.etcd),
    version,
    endpoint: endpoint === undefined ? undefined : { address: endpoint },
  };
}
