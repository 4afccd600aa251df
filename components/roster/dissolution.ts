import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs } from "../machine/machine";
import { hereStep } from "../remote/here";
import { listing, listingKeys } from "../remote/listed";
import { reach } from "../remote/reach";

/** The arguments of {@link dissolution}. */
export interface DissolutionArgs {
  /** Distinguishes the teardown steps of one cluster. */
  suffix?: string;
  /** The machines that are notified. */
  machines: MachineArgs[];
  /** The resources that a destroy deletes only after this one. */
  before: pulumi.Input<pulumi.Resource>[];
  /** The cluster CA's certificate, if it is known by then. */
  caCertificate?: pulumi.Input<string>;
}

/**
 * Where all of these machines go with their cluster, none asks the others before it does: this is deleted before their
 * leaves. It is made before anything else is made of them, so that it is there, too, when that comes to nothing; where
 * their CA is known by then, machines that are another cluster's are left alone. Protected, it also refuses a destroy
 * of one machine that would take the whole cluster with it (`--target-dependents`).
 */
export function dissolution(
  cluster: string,
  { suffix = "", machines, before, caCertificate }: DissolutionArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const name = `${cluster}${suffix}-dissolve`;
  const keys = machines.flatMap((machine) => listingKeys(`dissolve${suffix}`, machine));
  const listed = listing(name, opts.parent, keys);
  const input = caCertificate === undefined ? undefined : { "pki/ca.crt": caCertificate };
  const files = reach(machines, { dissolve: { script: "roster/dissolve.sh", args: () => [], input, deadline: 30 } });
  const resource = hereStep(
    name,
    {
      script: "roster/dissolution.sh",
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
