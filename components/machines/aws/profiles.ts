import * as iam from "@pulumi/aws/iam";
import * as pulumi from "@pulumi/pulumi";
import { withOldType } from "../../util/aliases";
import type { AwsRole } from "./options";
import { backupPolicy, cloudControllerPolicy, ebsCsiPolicyArn, instanceTrust } from "./policies";

/** The arguments of {@link AwsProfiles}. */
export interface AwsProfilesArgs {
  /** The roles that there are machines of. */
  roles: AwsRole[];
  /** Whether control planes may do what the cloud integration does. */
  cloudProvider: boolean;
  /**
   * Where machines with etcd may keep backups on S3, `bucket` or `bucket/path`.
   * @default nowhere
   */
  backupsTo?: string;
  /** Tags of everything. */
  tags: { [key: string]: string };
}

/** An instance profile for each role of machine. It allows nothing but what is asked for. */
export class AwsProfiles extends pulumi.ComponentResource {
  /** The profiles' names, by role. */
  readonly names: { [role: string]: pulumi.Output<string> };

  constructor(name: string, args: AwsProfilesArgs, opts?: pulumi.ComponentResourceOptions) {
    const { roles, cloudProvider, backupsTo, tags } = args;
    const withEtcd = roles.includes("etcd") ? "etcd" : "control-plane";
    super(
      "kubeadm-ha:index:AwsProfiles",
      name,
      { roles, cloudProvider },
      withOldType(opts, "kubeadm-ha:machines:AwsProfiles"),
    );
    const parent = { parent: this };
    this.names = Object.fromEntries(
      roles.map((each) => {
        const role = new iam.Role(`${name}-${each}`, { assumeRolePolicy: instanceTrust(), tags }, parent);
        if (cloudProvider && each === "control-plane") {
          new iam.RolePolicy(
            `${name}-${each}-cloud-controller`,
            { role: role.name, policy: cloudControllerPolicy() },
            parent,
          );
          new iam.RolePolicyAttachment(
            `${name}-${each}-ebs-csi`,
            { role: role.name, policyArn: ebsCsiPolicyArn },
            parent,
          );
        }
        if (backupsTo !== undefined && each === withEtcd)
          new iam.RolePolicy(`${name}-${each}-backups`, { role: role.name, policy: backupPolicy(backupsTo) }, parent);
        const profile = new iam.InstanceProfile(`${name}-${each}`, { role: role.name, tags }, parent);
        return [each, profile.name];
      }),
    );
    this.registerOutputs();
  }
}
