import * as iam from "@pulumi/aws/iam";
import * as pulumi from "@pulumi/pulumi";
import { withOldType } from "../../util/aliases";
import { fingerprint } from "../../util/fingerprint";
import type { AwsPolicyArns, AwsRole } from "./options";
import { roleKeys } from "./placement";
import { backupPolicy, cloudControllerPolicy, ebsCsiPolicyArn, instanceTrust } from "./policies";

export interface AwsProfilesArgs {
  /** The roles that have at least one machine. */
  roles: AwsRole[];
  /** Grants control-plane nodes the permissions of the cloud controller manager and the EBS CSI driver. */
  cloudProvider: boolean;
  /** The S3 location, `bucket` or `bucket/path`, in which machines that run etcd may store backups. */
  backupsTo?: string;
  backupsWriteOnly?: boolean;
  managedPolicyArns?: AwsPolicyArns;
  tags: { [key: string]: string };
}

/** An instance profile for each machine role. By default, it has no permissions. */
export class AwsProfiles extends pulumi.ComponentResource {
  /** The instance profile names, by role. */
  readonly names: { [role: string]: pulumi.Output<string> };
  /** The IAM role names, by role. */
  readonly roleNames: { [role: string]: pulumi.Output<string> } = {};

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
        this.roleNames[each] = role.name;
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
          new iam.RolePolicy(
            `${name}-${each}-backups`,
            { role: role.name, policy: backupPolicy(backupsTo, args.backupsWriteOnly) },
            parent,
          );
        for (const policyArn of new Set(args.managedPolicyArns?.[roleKeys[each]]))
          new iam.RolePolicyAttachment(
            `${name}-${each}-${fingerprint(policyArn)}`,
            { role: role.name, policyArn },
            parent,
          );
        const profile = new iam.InstanceProfile(`${name}-${each}`, { role: role.name, tags }, parent);
        return [each, profile.name];
      }),
    );
    this.registerOutputs();
  }
}
