// The type, the inputs and the options with which a cluster registers itself with Pulumi.

import type * as pulumi from "@pulumi/pulumi";
import { lifecycleOptions } from "../remote/lifecycle";
import { withRenameCheck } from "../remote/renames";
import { withOldType } from "../util/aliases";
import type { KubeadmClusterArgs } from "./args";
import { withoutSecretOptions } from "./backup";
import { oldClusterType } from "./migrations";
import type { ClusterSpec } from "./validation/cluster-spec";

export const clusterType = "kubeadm-ha:index:KubeadmCluster";

/** These arguments are not settings, or may contain private keys and other secrets. */
const unrecorded: string[] = [
  "controlPlanes",
  "loadBalancers",
  "workerPools",
  "etcdMachines",
  "authorities",
  "importedKeys",
  "giveUp",
  "addons",
] satisfies (keyof KubeadmClusterArgs)[];

/** The settings that Pulumi stores as the component's inputs, where previews, policies and the CLI read them. */
export function recordedInputs({ options, cni }: ClusterSpec): pulumi.Inputs {
  const settings = Object.fromEntries(Object.entries(options).filter(([key]) => !unrecorded.includes(key)));
  return { ...withoutSecretOptions(settings), cni };
}

export function resourceOptions(name: string, opts?: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
  const checked = withRenameCheck(lifecycleOptions(opts), "KubeadmCluster", { word: "cluster", name });
  return withOldType(checked, oldClusterType);
}
