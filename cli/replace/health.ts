import { setTimeout as sleep } from "node:timers/promises";
import { collectClusterFacts } from "../lib/health/cluster";
import type { FindingKind } from "../lib/health/finding";
import { type MachineReport, type Report, report } from "../lib/health/report";
import { say } from "../lib/output";
import { type ClusterChoice, readCluster, type StoredCluster } from "../lib/stack/stack";

/** How long the machines may take to become healthy, in milliseconds. */
const patience = 180_000;

/** Findings that the report of a machine does not show, and that would keep a load balancer from taking over. */
const serviceFaults: FindingKind[] = [
  "service-stopped",
  "service-failed",
  "load-balancer-down",
  "inspection-incomplete",
];

type Inspected = MachineReport & { finding?: string; isDown?: boolean };

export async function inspectMachines(cluster: StoredCluster): Promise<Inspected[]> {
  return judgeMachines(report(await collectClusterFacts(cluster)));
}

export function judgeMachines({ machines, findings, etcd, endpoint }: Report): Inspected[] {
  const found = new Map(
    findings.filter(({ kind }) => serviceFaults.includes(kind)).map(({ on, found }) => [on, found]),
  );
  const listed = machines
    .filter(({ role }) => role !== "unlisted")
    .map((each) => ({ ...each, finding: found.get(each.name) }));
  // SSH can also fail for a running machine. The API confirms that a node is down. Any other machine counts as down
  // only if the cluster does not rely on it.
  const isSpare: Record<string, boolean> = {
    etcd: etcd !== undefined && etcd.healthy >= etcd.quorum,
    "load-balancer": !endpoint.ready || listed.some((each) => each.role === "load-balancer" && !findFault(each)),
  };
  return listed.map((each) => ({
    ...each,
    isDown: isNode(each) ? each.node === "not ready" || each.node === "missing" : !each.reachable && isSpare[each.role],
  }));
}

const isNode = ({ role }: MachineReport): boolean => role === "control-plane" || role === "worker";

/** Returns why the cluster cannot rely on a machine. Drift and similar findings do not delay a replacement. */
export function findFault(machine: Inspected): string | undefined {
  const { reachable, node = "unknown", apiServer = "ready", etcd = "follower", backends } = machine;
  if (!reachable) return "SSH fails";
  if (isNode(machine) && node !== "ready" && node !== "cordoned") return `Node: ${node}`;
  if (apiServer !== "ready") return `API server: ${apiServer}`;
  if (etcd !== "leader" && etcd !== "follower") return `etcd: ${etcd}`;
  return backends?.up === 0 ? "the load balancer reaches no API server" : machine.finding;
}

/** Lists the faults that delay a replacement. A machine in `except` may be faulty, if it can be drained or is down. */
export function listFaults(machines: Inspected[], except: string[]): string[] {
  return machines
    .filter(({ name, reachable, isDown }) => !(except.includes(name) && (reachable || isDown)))
    .filter(findFault)
    .map((machine) => `${machine.name} (${findFault(machine)})`);
}

export async function awaitHealthy(choice: ClusterChoice, except: string[] = []): Promise<void> {
  const cluster = await readCluster(choice);
  const deadline = Date.now() + patience;
  for (let shown = ""; ; await sleep(2000)) {
    const faults = listFaults(await inspectMachines(cluster), except).join(", ");
    if (faults === "") return;
    if (Date.now() > deadline)
      throw new Error(
        `not healthy: ${faults}; see 'kubeadm-ha status'. To replace lost machines first, power them off, and run ` +
          "'kubeadm-ha replace MACHINE... --yes'",
      );
    if (faults !== shown) say(`waiting for ${faults}`);
    shown = faults;
  }
}
