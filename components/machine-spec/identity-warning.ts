import * as pulumi from "@pulumi/pulumi";
import { docs } from "../util/manual";
import { internalsOf } from "../util/sdk-internals";
import { joinNames } from "../util/text";
import type { MachineArgs } from "./machine";

/**
 * Warns of machines that Pulumi appears to create, but that only their address identifies. A new VM with the same
 * address would count as the old machine. `opts` belongs to the component that uses the machines.
 */
export async function warnOfMissingIds(machines: MachineArgs[], opts?: pulumi.ResourceOptions): Promise<void> {
  const anonymous = machines.filter(({ instanceId, incarnation }) => (incarnation ?? instanceId) === undefined);
  const allDepend = [opts?.dependsOn ?? []].flat().length > 0;
  const depends = await Promise.all(anonymous.map((each) => allDepend || hasDependencies(each)));
  const found = anonymous.filter((_, i) => depends[i]);
  if (found.length > 0)
    await pulumi.log.warn(
      `these machines depend on other resources, but have no instanceId: ${joinNames(found)}. If Pulumi replaces a VM ` +
        `and its address stays the same, nothing checks quorum, and the new VM does not join; see ${docs}/vms.md#existing-vms`,
    );
}

async function hasDependencies({ address, privateAddress, ssh }: MachineArgs): Promise<boolean> {
  return (await internalsOf(pulumi.output([address, privateAddress, ssh.hostKey])).allResources()).size > 0;
}
