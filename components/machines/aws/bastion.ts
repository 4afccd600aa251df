import * as ec2 from "@pulumi/aws/ec2";
import * as pulumi from "@pulumi/pulumi";
import type * as tls from "@pulumi/tls";
import type { SshProxyArgs } from "../../machine-spec/machine";
import { withOldType } from "../../util/aliases";
import { readStoredState } from "../../util/stored-state";
import { AwsInstance, type AwsInstanceArgs } from "./instance";
import { forwardingOnly } from "./user-data";

export interface AwsBastionArgs extends Omit<AwsInstanceArgs, "machine"> {
  /** The SSH key with which Pulumi connects. */
  clientKey: tls.PrivateKey;
  /** The bastion's Elastic IP. The caller creates it first, because security group rules refer to it. */
  address: ec2.Eip;
}

/** An SSH bastion with a fixed public address. The authorized keys can forward connections but cannot run commands. */
export class AwsBastion extends pulumi.ComponentResource {
  readonly proxy: SshProxyArgs;

  constructor(name: string, args: AwsBastionArgs, opts?: pulumi.ComponentResourceOptions) {
    const { clientKey, address, ...instanceArgs } = args;
    super(
      "kubeadm-ha:index:AwsBastion",
      name,
      { zone: args.zone, instanceType: args.instanceType },
      withOldType(opts, "kubeadm-ha:machines:AwsBastion"),
    );
    if (pulumi.runtime.isDryRun()) void announceRestart(name, args, this);
    const instance = new AwsInstance(
      name,
      {
        ...instanceArgs,
        machine: "bastion",
        authorizedKeys: args.authorizedKeys.map((key) => pulumi.output(key).apply(forwardingOnly)),
      },
      { parent: this, dependsOn: opts?.dependsOn },
    );
    const associated = new ec2.EipAssociation(
      `${name}-address`,
      { allocationId: address.id, instanceId: instance.instanceId },
      { parent: this, deleteBeforeReplace: true },
    );
    this.proxy = {
      host: pulumi.all([address.publicIp, associated.id]).apply(([host]) => host),
      user: instance.user,
      privateKey: clientKey.privateKeyOpenssh,
      hostKey: instance.hostKey,
    };
    this.registerOutputs();
  }
}

/** The bastion has no VmGuard, which announces the restarts of the other instances. */
async function announceRestart(name: string, args: AwsBastionArgs, component: pulumi.Resource): Promise<void> {
  const instances = (await readStoredState()).select(/:AwsBastion\$.*:Instance$/);
  const before = instances.find((each) => each.name === name)?.outputs.instanceType;
  if (before !== undefined && before !== args.instanceType)
    await pulumi.log.warn("bastion will be stopped, because its instance type changes; SSH sessions end", component);
}
