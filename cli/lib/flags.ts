// The flags that many commands have.

import type { Flag, FlagValues } from "./command";

export const clusterFlags = {
  stack: { value: "STACK", short: "s", description: "the stack (default: the selected stack)" },
  cluster: { value: "NAME", description: "the cluster, if the stack has several" },
} as const satisfies Record<string, Flag>;

export const outputFlags = {
  output: { value: "FORMAT", short: "o", choices: ["text", "json"], description: "the output format" },
  json: { description: "the same as --output json" },
} as const satisfies Record<string, Flag>;

/** Returns the chosen output format, or undefined for the command's default. */
export function outputFormat({ output, json }: FlagValues<typeof outputFlags>): string | undefined {
  if (json && output !== undefined && output !== "json")
    throw new Error(`--json cannot be combined with --output ${output}; remove one of them`);
  return json ? "json" : output;
}

export function isJson(flags: FlagValues<typeof outputFlags>): boolean {
  return outputFormat(flags) === "json";
}
