import type { ComponentResourceOptions } from "@pulumi/pulumi";

/**
 * The options by which a component is known under its former type: the stack of a version before keeps its resources,
 * and those below it with it.
 */
export function aliasOfType(type: string): ComponentResourceOptions {
  return { aliases: [{ type }] };
}
