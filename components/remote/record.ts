import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { userError } from "../util/errors";
import { previousOutputs, urnOf } from "../util/sdk-internals";

/**
 * A value that a component stores in the stack's state for the next update. The record has no inputs, so it never
 * appears in a preview, and it keeps its value when an update fails before {@link write} has one.
 */
export class StateRecord<T> extends pulumi.ComponentResource {
  /** The stored value. Undefined for a new component, and for one that an earlier version created. */
  readonly previous: Promise<T | undefined>;

  constructor(name: string, schema: z.ZodType<T>, parent: pulumi.Resource) {
    super("kubeadm-ha:index:StateRecord", `${name}-record`, {}, { parent });
    this.previous = previousOutputs(this).then(async ({ record }) => {
      if (record === undefined) return undefined;
      const parsed = schema.safeParse(record);
      if (parsed.success) return parsed.data;
      throw unreadable(name, await urnOf(this), parsed.error);
    });
  }

  /** Stores a new value as soon as `after` is resolved. */
  write(value: pulumi.Input<unknown>, after: pulumi.Input<unknown>[]): void {
    // Waiting for `previous` keeps the new value from overwriting the old one before it has been read.
    const ready = pulumi.all([this.previous, ...after]);
    this.registerOutputs({ record: pulumi.secret(ready.apply(() => value)) });
  }

  /** Pulumi calls this without outputs after the constructor. That would erase the record if nothing was written. */
  protected override registerOutputs(outputs?: pulumi.Inputs): void {
    if (outputs !== undefined) super.registerOutputs(outputs);
  }
}

function unreadable(name: string, urn: string, error: z.ZodError): Error {
  const fields = error.issues.map(({ path }) => ["record", ...path].join("."));
  return userError(
    `the record of "${name}" in the stack's state cannot be read, so this update cannot be checked\n` +
      `  found: unexpected content in ${[...new Set(fields)].join(", ")}\n` +
      "  expected: a record that this version of kubeadm-ha, or an earlier one, has written\n" +
      "  to do: use the version that last updated the stack. If the state was edited by hand, run " +
      `"pulumi state delete '${urn}'", then 'pulumi up' without any other change`,
  );
}
