import { expect } from "vitest";
import { parseProbes } from "../../../cli/drill/observe";
import { probeFigures } from "../../../cli/drill/report";
import { stepText } from "../shell/step";
import type { Lab } from "./lab";

/** Runs one of the drill's scripts on a machine. */
export function drillScript(lab: Pick<Lab, "on">, machine: string, script: string, args: string): Promise<string> {
  return lab.on(machine, `bash -s -- ${args}`, { input: stepText(`cli/drill/${script}.sh`, {}), deadline: 120 });
}

/**
 * Probes DNS and the `kubernetes` Service from a pod on `node` while `cause` runs.
 *
 * Only new UDP flows are measured. A query that happens to reuse a source port follows the old conntrack entry, and is
 * lost if that CoreDNS pod has just exited; see docs/reference/failures.md. The entries therefore expire here within
 * the 5 s for which CoreDNS keeps answering after SIGTERM.
 */
export async function podViewDuring(lab: Lab, node: string, cause: () => Promise<unknown>) {
  const timeout = "net.netfilter.nf_conntrack_udp_timeout";
  const original = Number(await lab.on(node, `sysctl -n ${timeout} && sysctl -q ${timeout}=2`));
  await drillScript(lab, node, "observe", "start 1500");
  await cause();
  const { dns, service } = parseProbes(await drillScript(lab, node, "observe", "stop"), Date.now());
  await lab.on(node, `sysctl -q ${timeout}=${original}`);
  expect(dns.length).toBeGreaterThan(10);
  const figures = { dns: probeFigures(dns), service: probeFigures(service) };
  const failedAt = [...dns, ...service].filter(({ ok }) => !ok).map(({ sent }) => new Date(sent));
  console.log(`from a pod on ${node}: ${JSON.stringify({ ...figures, failedAt })}`);
  return figures;
}
