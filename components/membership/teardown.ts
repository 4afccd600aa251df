import * as pulumi from "@pulumi/pulumi";
import { listing, listingKeys } from "../remote/listed";
import { localStep } from "../remote/local-step";
import { renderDeleteStep } from "../remote/render";
import { sshBundle } from "../remote/ssh-bundle";
import { stepName } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";

export interface TeardownArgs {
  /** The machines that `pulumi destroy` may remove without a drain or an etcd quorum check. */
  machines: ManagedMachine[];
  /** The resources that `pulumi destroy` may delete only after it has turned off the drain and etcd quorum checks. */
  before: pulumi.Input<pulumi.Resource>[];
  /** The cluster CA's certificate, if it is available when this resource is created. */
  caCertificate?: pulumi.Input<string>;
}

/** Do not change these values. Delete commands that are stored in existing Pulumi states contain hashes of them. */
const listingRoles = { teardown: "dissolve", teardownEtcd: "dissolve-etcd", teardownUnlisted: "dissolve-roster" };

/**
 * Creates a resource that `pulumi destroy` deletes before it removes any machine from the cluster. Its delete command
 * writes a file on each machine that turns off the drain and the etcd quorum check. If a CA certificate is given,
 * machines that have a different CA are skipped.
 *
 * The resource is created before the machines join, so it also exists if cluster creation fails. It has Pulumi's
 * `protect` option by default, so that `--target-dependents` on one machine cannot destroy the whole cluster.
 */
export function teardown(
  kind: keyof typeof listingRoles,
  cluster: string,
  { machines, before, caCertificate }: TeardownArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.CustomResource {
  const name = stepName(kind, cluster);
  const keys = machines.flatMap((machine) => listingKeys(listingRoles[kind], machine));
  const listed = listing(name, opts.parent, keys);
  const input: Record<string, pulumi.Input<string>> = caCertificate === undefined
    ? {}
    : { "pki/ca.crt": caCertificate };
  const dissolve = { kind: "markTeardown", args: (): string[] => [], input, deadline: 30 } as const;
  const files = sshBundle(machines, { dissolve }, renderDeleteStep);
  const resource = localStep(
    name,
    {
      script: "membership/announce-teardown.sh",
      delete: [machines.map((machine) => machine.name).join(",")],
      input: pulumi.all([files, listed.input]).apply(([files, listed]) => ({ ...files, ...listed })),
      machines,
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
