import { setTimeout as sleep } from "node:timers/promises";
import { collectClusterFacts } from "../lib/health/cluster";
import type { FindingKind } from "../lib/health/finding";
import { type MachineReport, report } from "../lib/health/report";
import { say } from "../lib/output";
import { type ClusterChoice, readCluster } from "../lib/stack/stack";

/** How long the machines may take to become healthy, in milliseconds. */
const patience = 180_000;

/** Findings that the report of a machine does not show, and that would keep a load balancer from taking over. */
const serviceFaults: FindingKind[] = [
  "service-stopped",
  "service-failed",
  "load-balancer-down",
  "inspection-incomplete",
];

type Inspected = MachineReport & { finding?: string };

export async function inspectMachines(choice: ClusterChoice): Promise<Inspected[]> {
  const { machines, findings } = report(await collectClusterFacts(await readCluster(choice)));
  const found = new Map(
    findings.filter(({ kind }) => serviceFaults.includes(kind)).map(({ on, found }) => [on, found]),
  );
  return machines.filter(({ role }) => role !== "unlisted").map((each) => ({ ...each, finding: found.get(each.name) }));
}

const isNode = ({ role }: MachineReport): boolean => role === "control-plane" || role === "worker";

/** Whether a machine no longer works. SSH can also fail for a running node, so the API must confirm it. */
export function isDown(machine: MachineReport): boolean {
  return isNode(machine) ? machine.node === "not ready" || machine.node === "missing" : !machine.reachable;
}

/** Returns why the cluster cannot rely on a machine. Drift and similar findings do not delay a replacement. */
export function findFault(machine: Inspected): string | undefined {
  const { reachable, node = "unknown", apiServer = "ready", etcd = "follower", backends } = machine;
  if (!reachable) return "SSH fails";
  if (isNode(machine) && node !== "ready" && node !== "cordoned") return `Node: ${node}`;
  if (apiServer !== "ready") return `API server: ${apiServer}`;
  if (etcd !== "leader" && etcd !== "follower") return `etcd: ${etcd}`;
  return backends?.up === 0 ? "the load balancer reaches no API server" : machine.finding;
}

/** Waits until all machines are healthy, other than those in `except`. */
export async function awaitHealthy(choice: ClusterChoice, except: string[] = []): Promise<void> {
  const deadline = Date.now() + patience;
  for (let shown = ""; ; await sleep(2000)) {
    const faults = (await inspectMachines(choice))
      .filter((machine) => !except.includes(machine.name) && findFault(machine))
      .map((machine) => `${machine.name} (${findFault(machine)})`)
      .join(", ");
    if (faults === "") return;
    if (Date.now() > deadline)
      throw new Error(
        `not healthy: ${faults}; see 'kubeadm-ha status'. To replace lost machines first, run ` +
          "'kubeadm-ha replace MACHINE... --yes'",
      );
    if (faults !== shown) say(`waiting for ${faults}`);
    shown = faults;
  }
}
