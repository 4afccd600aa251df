import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { ClusterRecord } from "../../components/cluster/guard";
import { isSameKind } from "../../components/machine-spec/machine";
import { userError } from "../../components/util/errors";
import { previousOutputs } from "../../components/util/sdk-internals";
import { versionPattern } from "../../components/util/versions";
import { selectSource } from "./machine-providers";
import type { Config } from "./schema";

type Lists = Pick<Config, "machines" | "cluster">;

/** Returns the stack output `members`, which lists the control-plane nodes and the etcd machines. */
export function listMembers<Address>(
  { machines, cluster: { generation = "1" } }: Lists,
  controlPlanes: { name: string; address?: Address }[],
  etcd: { name: string; address?: Address }[],
) {
  const kinds = selectSource(machines).kinds?.(machines) ?? {};
  const members = (list: typeof etcd) => list.map(({ name, address }) => ({ name, address, kind: kinds[name] }));
  // Use the `generation` from the stack configuration, not the default for `machines.source`. That default changes only
  // when all machines are replaced, and the new machines then have the same names.
  return { generation, controlPlanes: members(controlPlanes), etcd: members(etcd) };
}

/**
 * A string that changes when a machine is replaced. Earlier versions stored only the CPU architecture here. Such a
 * value cannot show a replacement, so it is ignored.
 */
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

/** Returns the cluster's previous state from the stack outputs `members`, `version` and `endpoint`, if they exist. */
export async function readFormerRecord(
  { machines, cluster }: Lists,
  generation: string,
): Promise<ClusterRecord | undefined> {
  const stack = pulumi.runtime.getStackResource();
  const outputs = stack === undefined ? {} : await previousOutputs(stack);
  if (outputs.members === undefined) return undefined;
  const parsed = shape.safeParse(outputs);
  if (!parsed.success)
    throw userError(
      "the stack outputs members, version and endpoint cannot be read, so this update cannot be checked\n" +
        `  found: unexpected content in ${parsed.error.issues.map(({ path }) => path.join(".")).join(", ")}\n` +
        "  expected: outputs that kubeadm-ha has written\n" +
        "  to do: use the version that last updated the stack, or remove members from the outputs with " +
        "'pulumi state edit'",
    );
  const { members, version, endpoint } = parsed.data;
  // The stack outputs store `generation` and `kind` in a different format than the cluster component does. Compare them
  // with the configuration here, and pass on only whether they changed.
  if (members.generation !== (cluster.generation ?? "1")) return undefined;
  const kinds = selectSource(machines).kinds?.(machines) ?? {};
  const converted = (machines: z.infer<typeof list>) =>
    machines.map(({ name, address, kind = kinds[name] }) => ({
      name,
      address,
      kind: isSameKind(kind, kinds[name]) ? undefined : "changed",
    }));
  return {
    generation,
    controlPlanes: converted(members.controlPlanes),
    etcd: converted(members.etcd),
    version,
    endpoint: endpoint === undefined ? undefined : { address: endpoint },
  };
}
