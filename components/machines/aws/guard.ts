// Rejects changes that would replace too many instances at once. EC2 does not check etcd's quorum.

import * as pulumi from "@pulumi/pulumi";
import { kindOf, type MachineArgs } from "../../machine-spec/machine";
import { checkMembers } from "../../membership/change-guards";
import { type Member, type Members, membersSchema } from "../../membership/members";
import { StateRecord } from "../../remote/record";
import { refuseProblems } from "../../util/errors";
import { knownValue } from "../../util/sdk-internals";
import { regionProblems } from "./checks";
import type { AwsMachinesArgs, AwsRole } from "./options";
import { place, placementOf } from "./placement";

/** Checks the arguments of AwsMachines against the machines of the previous update and the AWS provider's region. */
export class AwsGuard {
  /** Resolves if the change is accepted. Every instance depends on it. */
  readonly passed: Promise<void>;
  readonly record: StateRecord<Members>;

  constructor(
    name: string,
    private readonly args: AwsMachinesArgs,
    parent: pulumi.Resource,
  ) {
    this.record = new StateRecord(name, membersSchema, parent, "with VMs");
    this.passed = Promise.all([this.record.previous, readRegion(parent)]).then(([previous, region]) => {
      const paths = { controlPlanes: "controlPlanes", etcd: "etcd" };
      const { problems } = checkMembers(previous, this.members(), args.giveUp, paths);
      refuseProblems([...regionProblems(args.zones, region, ""), ...problems], `AwsMachines "${name}"`);
    });
  }

  /** Stores the control-plane and etcd machines in the stack's state once their instances exist. */
  recordAfter(machines: MachineArgs[]): void {
    const addresses = pulumi.output(Object.fromEntries(machines.map(({ name, address }) => [name, address])));
    const members = addresses.apply((known) => this.members(known));
    this.record.write(members, [this.passed, ...machines.map(({ instanceId }) => instanceId)]);
  }

  private members(addresses: Record<string, string> = {}): Members {
    const { args } = this;
    const withRole = (role: AwsRole): Member[] =>
      place(args)
        .filter((machine) => machine.role === role)
        .map((machine) => ({
          name: machine.name,
          address: addresses[machine.name],
          kind: kindOf({ aws: placementOf(args, machine) }),
        }));
    return { generation: args.generation ?? "1", controlPlanes: withRole("control-plane"), etcd: withRole("etcd") };
  }
}

/** The region that is configured for a component's AWS provider, if any. */
async function readRegion(component: pulumi.Resource): Promise<string | undefined> {
  const provider = component.getProvider("aws:ec2/instance:Instance") as { region?: pulumi.Output<string> } | undefined;
  if (provider === undefined) return new pulumi.Config("aws").get("region");
  return provider.region && knownValue(provider.region);
}
