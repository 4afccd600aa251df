import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machines/machine";
import { listing, listingKeys } from "../remote/listed";
import { localStep } from "../remote/local-step";
import { sshBundle } from "../remote/ssh-bundle";
import { stepName } from "../remote/step-kinds";

export interface TeardownArgs {
  /** The machines to mark for teardown. */
  machines: MachineArgs[];
  /** The resources that `pulumi destroy` must delete after the teardown resource has marked the machines. */
  before: pulumi.Input<pulumi.Resource>[];
  /** The cluster CA's certificate, if it is available when this resource is created. */
  caCertificate?: pulumi.Input<string>;
}

/** Do not change these values. Delete commands that are stored in existing Pulumi states contain hashes of them. */
const listingRoles = { teardown: "dissolve", teardownEtcd: "dissolve-etcd", teardownUnlisted: "dissolve-roster" };

/**
 * Creates a resource that `pulumi destroy` deletes before it removes any machine from the cluster. Its delete command
 * marks the machines, so that they are removed without a drain or an etcd quorum check. With `caCertificate`, machines
 * of a different cluster are not marked.
 *
 * The resource is created before the machines join, so it also exists if cluster creation fails. While it is protected,
 * `--target-dependents` on one machine cannot destroy the whole cluster.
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
