// `extraArgs`, `extraEnvs` and `patches` accept secrets, but stay plain in the published schema. Making them inputs
// would change their types in the generated Go, C# and Java SDKs, and break existing programs.

import type { Property } from "./arguments";

const names = ["extraArgs", "extraEnvs", "patches", "patch"];

/** Sets `plain` on those of `properties` that are listed in `names`. */
export function markSecretOptions(properties: { [name: string]: Property } | undefined, plain: boolean): void {
  for (const [name, property] of Object.entries(properties ?? {})) {
    if (!names.includes(name)) continue;
    for (const each of [property, property.items, property.additionalProperties]) if (each) each.plain = plain;
  }
}
