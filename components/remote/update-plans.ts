// An update plan fixes every input in the preview. The steps have inputs that are new in each run, such as join
// credentials, so Pulumi would stop halfway. Older versions also print those credentials in the error.

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { userError } from "../util/errors";
import { docs } from "../util/manual";
import { enginePort } from "../util/sdk-internals";

/** Pulumi does not report a plan to the program, so this reads Pulumi's command line. That works only on Linux. */
export function refuseUpdatePlan(): void {
  if (enginePort() === undefined) return;
  const flag = findPlanFlag(readPulumiArguments(process.ppid));
  if (flag === undefined) return;
  throw userError(
    "update plans are not supported, because the update would fail halfway; nothing was changed\n" +
      `  found: pulumi up ${flag}\n` +
      "  expected: an update without --plan and --strict\n" +
      `  to do: remove the flag, and review the changes with 'kubeadm-ha plan'; see ${docs}/reference/pulumi.md`,
  );
}

export function findPlanFlag(args: string[]): string | undefined {
  if (!args.includes("up") && !args.includes("update")) return undefined;
  if (args.some((arg) => /^--strict(=(true|t|1))?$/i.test(arg))) return "--strict";
  return args.some((arg, i) => /^--plan=./.test(arg) || (arg === "--plan" && args[i + 1])) ? "--plan" : undefined;
}

/** Returns the arguments of the nearest `pulumi` process among `pid` and its ancestors. */
function readPulumiArguments(pid: number): string[] {
  try {
    const [program, ...args] = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
    if (basename(program) === "pulumi") return args;
    return readPulumiArguments(Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]));
  } catch {
    // There is no /proc, or no further ancestor.
    return [];
  }
}
