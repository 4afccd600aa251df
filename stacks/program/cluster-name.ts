import * as pulumi from "@pulumi/pulumi";
import { clusterNameOf } from "../../components/kubeadm/kubeconfig";
import { listStoredNames, skipRenameChecks } from "../../components/remote/renames";
import { userError } from "../../components/util/errors";
import { previousOutputs } from "../../components/util/sdk-internals";
import type { Config } from "./schema";

/**
 * Returns the name of the stack's cluster, which is the prefix of all resource names. Fails if the state has a cluster
 * with a different name, because Pulumi would create a new cluster and destroy the existing cluster.
 */
export async function checkedClusterName({ cluster, machines }: Config): Promise<string> {
  const name = cluster.name ?? pulumi.getStack();
  skipRenameChecks();
  if (name === (await exportedName())) return name;
  const stored = await listStoredNames("KubeadmCluster");
  if (stored.length === 0 || stored.includes(name)) return name;
  const [former] = stored;
  const [reason, source] =
    cluster.name === undefined
      ? ["the stack was renamed, or cluster.name was removed", "the stack's name"]
      : ["cluster.name cannot be changed on an existing cluster", "cluster.name"];
  // Without a type, Pulumi stores such a name as a number or a boolean.
  const type = /^(\d+|true|false)$/.test(former) ? " --type string" : "";
  const fix =
    machines.source === "lab"
      ? `restore the stack's name: pulumi stack rename ${former}`
      : `keep the cluster's name: pulumi config set --path cluster.name ${former}${type}`;
  throw userError(
    `${reason}; nothing was changed\n` +
      `  found: ${source} is "${name}", and the state has the cluster "${former}"\n` +
      `  expected: "${former}", because a different name would create a new cluster and destroy the existing cluster\n` +
      `  to do: ${fix}`,
  );
}

/** The cluster's name in the stack output `kubeconfig`, if it exists. This is faster than reading the whole state. */
async function exportedName(): Promise<string | undefined> {
  const stack = pulumi.runtime.getStackResource();
  const { kubeconfig } = stack === undefined ? {} : await previousOutputs(stack);
  return typeof kubeconfig === "string" ? clusterNameOf(kubeconfig) : undefined;
}
