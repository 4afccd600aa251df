import { expect } from "vitest";
import { parseProbes } from "../../../cli/drill/observe";
import { probeFigures } from "../../../cli/drill/report";
import { stepText } from "../shell/step";
import type { Lab } from "./lab";

/** Runs one of the drill's scripts on a machine. */
export function drillScript(lab: Pick<Lab, "on">, machine: string, script: string, args: string): Promise<string> {
  return lab.on(machine, `bash -s -- ${args}`, { input: stepText(`cli/drill/${script}.sh`, {}), deadline: 120 });
}

/** Probes DNS and the `kubernetes` Service from a pod on `node` while `cause` runs. */
export async function podViewDuring(lab: Lab, node: string, cause: () => Promise<unknown>) {
  await drillScript(lab, node, "observe", "start 1500");
  await cause();
  const { dns, service } = parseProbes(await drillScript(lab, node, "observe", "stop"), Date.now());
  expect(dns.length).toBeGreaterThan(10);
  const figures = { dns: probeFigures(dns), service: probeFigures(service) };
  const failedAt = [...dns, ...service].filter(({ ok }) => !ok).map(({ sent }) => new Date(sent));
  console.log(`from a pod on ${node}: ${JSON.stringify({ ...figures, failedAt })}`);
  return figures;
}
