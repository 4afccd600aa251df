import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { userError } from "../util/errors";
import { internalsOf, previousOutputs, urnOf } from "../util/sdk-internals";

/**
 * A value that a component stores in the stack's state for the next update. This resource has no inputs, so it never
 * appears in a preview. If an update fails before it stores a new value, the old value stays.
 */
export class StateRecord<T> extends pulumi.ComponentResource {
  /**
   * The value that the previous update stored. Undefined if the parent component is new, or was last updated by a
   * kubeadm-ha version that stored no value.
   */
  readonly previous: Promise<T | undefined>;

  /**
   * A destroy that stops at a protected resource still deletes all resources that it does not depend on. `keep` says
   * how the record survives that: it is protected if `keep` is true, and VMs depend on it if `keep` is "with VMs".
   */
  constructor(name: string, schema: z.ZodType<T>, parent: pulumi.Resource, keep?: boolean | "with VMs") {
    const protect = keep === "with VMs" ? undefined : keep;
    super("kubeadm-ha:index:StateRecord", `${name}-record`, {}, { parent, protect });
    this.previous = previousOutputs(this).then(async ({ record }) => {
      if (record === undefined) return undefined;
      const parsed = schema.safeParse(record);
      if (parsed.success) return parsed.data;
      // Pulumi deletes a resource from the state only together with its dependents.
      const edit = `remove the outputs of ${name}-record with 'pulumi state edit'`;
      const fix = keep === "with VMs" ? edit : `run "pulumi state delete '${await urnOf(this)}' --force"`;
      throw unreadable(name, fix, parsed.error);
    });
  }

  /** Stores `value` in the stack's state as soon as all inputs in `after` are resolved. */
  write(value: pulumi.Input<unknown>, after: pulumi.Input<unknown>[]): void {
    // Wait until the value of the previous update has been read, so that the new value does not overwrite it first.
    const ready = pulumi.all([this.previous, ...after]);
    this.registerOutputs(keepIfUnknown(this, "record", pulumi.secret(ready.apply(() => value))));
  }

  /**
   * Pulumi calls this method without outputs after the constructor. Ignore that call, because it would erase the value
   * that the previous update stored.
   */
  protected override registerOutputs(outputs?: pulumi.Inputs): void {
    if (outputs !== undefined) super.registerOutputs(outputs);
  }
}

/**
 * Returns the outputs with which a component stores a secret value. With `--continue-on-error`, the outputs of a failed
 * resource are unknown even in an update. The component then keeps the value of the previous update.
 */
export function keepIfUnknown(component: pulumi.Resource, key: string, value: pulumi.Output<unknown>): pulumi.Inputs {
  if (pulumi.runtime.isDryRun()) return { [key]: value };
  const readPrevious = async (): Promise<unknown> => {
    const previous = (await previousOutputs(component))[key];
    return previous === undefined ? undefined : pulumi.secret(previous);
  };
  return { [key]: internalsOf(value).isKnown.then((isKnown) => (isKnown ? value : readPrevious())) };
}

function unreadable(name: string, fix: string, error: z.ZodError): Error {
  const fields = error.issues.map(({ path }) => ["record", ...path].join("."));
  return userError(
    `the record of "${name}" in the stack's state cannot be read, so this update cannot be checked\n` +
      `  found: unexpected content in ${[...new Set(fields)].join(", ")}\n` +
      "  expected: a record that this version of kubeadm-ha, or an earlier one, has written\n" +
      "  to do: use the version that last updated the stack. If the state was edited by hand, " +
      `${fix}, then 'pulumi up' without any other change`,
  );
}
