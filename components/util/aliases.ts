import { type ComponentResourceOptions, mergeOptions } from "@pulumi/pulumi";

/** Adds the type that a component had in version 0.1 as an alias. Its children inherit the alias. */
export function withOldType(opts: ComponentResourceOptions | undefined, type: string): ComponentResourceOptions {
  return mergeOptions(opts, { aliases: [{ type }] });
}
