import { createRequire } from "node:module";
import type { Output } from "@pulumi/pulumi";
import { type AwsPlacement, type BackupCopyOptions, CloudProvider } from "../../../../components";
import { kindOf } from "../../../../components/machine-spec/machine";
import { type PlainValues, plainValues } from "../../../../components/machine-spec/plain-values";
import type { AwsMachinesArgs, MadeMachines } from "../../../../components/machines/aws/options";
import { place, placementOf } from "../../../../components/machines/aws/placement";
import { userError } from "../../../../components/util/errors";
import { byRole, type MachineSource, named } from "../source";
import { proxyKey } from "../ssh";
import { awsArgs, awsChecks } from "./checks";
import { type AwsConfig, awsSchema } from "./schema";

const outputNames = [
  "bastion",
  "vpcId",
  "privateSubnetIds",
  "publicSubnetIds",
  "securityGroupIds",
  "roleNames",
  "targetGroupArn",
] as const;

type Created = MadeMachines & Partial<Record<(typeof outputNames)[number], Output<unknown>>>;

/** Creates the machines on EC2. */
export const awsSource: MachineSource<typeof awsSchema> = {
  schema: awsSchema,
  checks: awsChecks,
  bringsEndpoint: (aws) => aws.networkLoadBalancer !== undefined && aws.loadBalancers.length === 0,
  // A new instance type stops the instance. A new architecture, zone or subnet replaces it.
  kinds: (config) =>
    Object.fromEntries(Object.entries(placements(config)).map(([name, aws]) => [name, kindOf({ aws })])),
  placements,
  machines(name, aws, { cluster, giveUp, ...keys }) {
    const created = createMachines(`${name}-aws`, {
      ...awsArgs(name, aws),
      proxy: aws.ssh && { ...aws.ssh.proxy, ...proxyKey(keys) },
      // Compare with `external`, because `none` is also a valid value and must not grant IAM permissions.
      cloudProvider: cluster.cloudProvider === CloudProvider.External,
      protect: cluster.protect,
      generation: cluster.generation,
      giveUp,
      maxUnavailable: cluster.upgrade?.maxUnavailable,
      backupsTo: backupsTo(plainValues(cluster.backup?.copyTo)),
      backupsWriteOnly: cluster.backup?.copyTo?.writeOnly,
    });
    const outputs = Object.fromEntries(outputNames.map((output) => [output, created[output]]));
    return { ...byRole(aws, named(created.machines)), defaults: { controlPlaneEndpoint: created.endpoint }, outputs };
  },
};

function placements(aws: AwsConfig): { [machine: string]: AwsPlacement } {
  const args = awsArgs("", aws);
  return Object.fromEntries(place(args).map((machine) => [machine.name, placementOf(args, machine)]));
}

/** The S3 location for backups, if the machines access it with their instance role instead of an access key. */
function backupsTo({
  url = "",
  endpoint,
  accessKeyId,
}: Partial<PlainValues<BackupCopyOptions>> = {}): string | undefined {
  return url.startsWith("s3://") && !endpoint && !accessKeyId ? url.slice("s3://".length) : undefined;
}

type AwsModule = { AwsMachines: new (name: string, args: AwsMachinesArgs) => Created };

/**
 * Loads AwsMachines on demand, because \@pulumi/aws is large, slow to load and not always installed. Do not import
 * AwsMachines elsewhere in the stack program, not even as a type, because ts-node would then load \@pulumi/aws.
 */
function createMachines(name: string, args: AwsMachinesArgs): Created {
  let module: AwsModule;
  try {
    module = createRequire(__filename)("../../../../components/machines/aws/aws");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    throw userError(
      "machines.source is aws, but @pulumi/aws is not installed\n  expected: version 7.48 or later\n" +
        "  to do: run 'npm install @pulumi/aws@7' in the project; in a clone of kubeadm-ha, run 'npm ci' without --omit=dev",
    );
  }
  return new module.AwsMachines(name, args);
}
