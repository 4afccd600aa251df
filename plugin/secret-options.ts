// `extraArgs`, `extraEnvs` and `patches` accept secrets, but are marked `plain` in the published Pulumi schema.
// Removing `plain` would change their types in the generated Go, C# and Java SDKs, and break existing programs.

import type { Property } from "./arguments";

const names = ["extraArgs", "extraEnvs", "patches", "patch"];

/** Sets the schema's `plain` flag on `extraArgs`, `extraEnvs`, `patches` and `patch`, if they are in `properties`. */
export function markSecretOptions(properties: { [name: string]: Property } | undefined, plain: boolean): void {
  for (const [name, property] of Object.entries(properties ?? {})) {
    if (!names.includes(name)) continue;
    for (const each of [property, property.items, property.additionalProperties]) if (each) each.plain = plain;
  }
}
