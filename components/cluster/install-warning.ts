import * as pulumi from "@pulumi/pulumi";
import { isDeclaredVm } from "../machines/vm/declared";
import { docs } from "../util/manual";
import type { ClusterSpec } from "./validation/cluster-spec";

/** Without this warning, a stock image would fail only after the VMs exist. */
export async function warnOfUnsetInstall({ name, options, nodes }: ClusterSpec): Promise<void> {
  if (options.install === undefined && nodes.some(isDeclaredVm))
    await pulumi.log.warn(
      `KubeadmCluster "${name}": install is not set, so nothing is installed on the VMs, and a stock image cannot join. ` +
        `Set install.mode to "packages", or to "preinstalled" if your image has Kubernetes; see ${docs}/vms.md#create-vms`,
    );
}
