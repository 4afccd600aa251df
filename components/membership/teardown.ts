import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { listing, listingKeys } from "../remote/listed";
import { localStep } from "../remote/local-step";
import { sshBundle } from "../remote/ssh-bundle";
import { stepName } from "../remote/step-kinds";

export interface TeardownArgs {
  /** The machines to mark for teardown. */
  machines: MachineArgs[];
  /** The resources that a destroy deletes only after this one. */
  before: pulumi.Input<pulumi.Resource>[];
  /** The cluster CA's certificate, if it is available when this resource is created. */
  caCertificate?: pulumi.Input<string>;
}

/** Do not change these values: delete commands in existing states look for keys that are derived from them. */
const listingRoles = { teardown: "dissolve", teardownEtcd: "dissolve-etcd", teardownUnlisted: "dissolve-roster" };

/**
 * In a destroy, this resource is deleted before the removals of the machines. It marks the machines, which then skip
 * the drain and the quorum check. It is created before they join, so it also exists after a failed creation. With
 * `caCertificate`, machines of a different cluster are left alone. While it is protected, Pulumi also refuses to
 * destroy the whole cluster as a dependent of one machine (`--target-dependents`).
 */
export function teardown(
  kind: keyof typeof listingRoles,
  cluster: string,
  { machines, before, caCertificate }: TeardownArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const name = stepName(kind, cluster);
  const keys = machines.flatMap((machine) => listingKeys(listingRoles[kind], machine));
  const listed = listing(name, opts.parent, keys);
  const input = caCertificate === undefined ? undefined : { "pki/ca.crt": caCertificate };
  const files = sshBundle(machines, { dissolve: { kind: "markTeardown", args: () => [], input, deadline: 30 } });
  const resource = localStep(
    name,
    {
      script: "membership/announce-teardown.sh",
      delete: [machines.map((machine) => machine.name).join(",")],
      input: pulumi.all([files, listed.input]).apply(([files, listed]) => ({ ...files, ...listed })),
      deadline: 120,
    },
    {
      ...opts,
      protect: opts.protect ?? true,
      dependsOn: listed.written.then<pulumi.Input<pulumi.Resource>[]>(() => before),
    },
  );
  listed.registered(resource);
  return resource;
}
