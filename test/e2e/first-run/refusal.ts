import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";

/** Runs an `up` that must fail, and returns its output. */
export async function refusedUp(lab: Lab, ...args: string[]): Promise<string> {
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview", ...args);
  expect(status, output).not.toBe(0);
  return output;
}

/** Returns the `firewall-cmd` or `ufw` commands that the error in `output` suggests for this machine. */
export function firewallCommands(output: string, machine: string): string[] {
  const [, rest = ""] = output.slice(output.indexOf("Diagnostics:")).split(` on ${machine} blocks `);
  return (/(?:\n +(?:firewall-cmd|ufw) .*)+/.exec(rest)?.[0] ?? "").trim().split(/\n +/);
}
