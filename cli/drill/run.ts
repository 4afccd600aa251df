import { setTimeout as pause } from "node:timers/promises";
import { withServer } from "../../components/kubeadm/kubeconfig";
import type { ListedCluster } from "../../components/remote/inventory";
import { normalizeEndpoint } from "../../components/util/addresses";
import { quote } from "../../components/util/shell-words";
import { queryApi } from "../lib/health/api";
import { collectClusterFacts } from "../lib/health/cluster";
import { type Report, report } from "../lib/health/report";
import { createClient } from "../lib/kubeconfig/client";
import { runsBalancer } from "../lib/roles";
import { failures, runStep } from "../lib/ssh/run-step";
import { onMachine, withEach } from "../lib/ssh/ssh";
import { type Aim, adjustLimits, aim, type Fault } from "./faults";
import { observe, type PodView } from "./observe";
import { type Traffic, trafficDuring } from "./traffic";
import { selectWitness, withEndpoint } from "./witness";

/** A fault that was injected, and its measurements. */
export interface Tried extends Traffic {
  fault: Fault;
  /** The machine on which the fault was injected. */
  machine: string;
  /** When the fault started, as Unix time in milliseconds. */
  begun: number;
  /** When the fault ended, as Unix time in milliseconds. */
  over: number;
  /** The cluster's status when it was healthy again, or when the wait timed out. */
  after: Report;
  /** What a pod saw, or the reason why that was not measured. */
  pod: PodView | string;
  /** The machines that held the virtual IP near the end of a partition. */
  holders?: string[];
}

/** A fault that was skipped. */
export interface LeftOut {
  fault: Fault;
  /** The reason for skipping the fault. */
  leftOut: string;
}

export type Run = Tried | LeftOut;

export interface Plan {
  cluster: ListedCluster;
  faults: Fault[];
  /** The duration of each fault. */
  seconds: number;
  /** Called with the result of each fault as soon as it is known. */
  tell: (run: Run) => void;
}

/**
 * Injects the faults one at a time. If the cluster does not recover from a fault, the remaining faults are skipped.
 * Throws if the cluster is not healthy at the start.
 */
export async function runDrill({ faults, seconds, tell, ...plan }: Plan): Promise<Run[]> {
  const cluster = await selectEndpoint(plan.cluster);
  let now = await waitUntilHealthy(cluster, 60);
  if (now.endpoint.by !== undefined && !cluster.nodeLocal)
    throw new Error(
      `a drill needs direct access to the API, but ${now.endpoint.url} is unreachable from this machine; ` +
        "open a tunnel to the endpoint, and set cluster.kubeconfigEndpoint to its local address",
    );
  if (now.state !== "whole")
    throw new Error(`a drill needs a healthy cluster, but 'kubeadm-ha status' reports: ${formatFindings(now)}`);
  const runs: Run[] = [];
  for (const fault of faults.map((each) => adjustLimits(each, cluster))) {
    // A partition must last long enough for the old holder to release the virtual IP.
    const duration = fault.partition ? Math.max(seconds, 15) : seconds;
    const target = aim(fault, { report: now, cluster }, duration);
    const run: Run =
      now.state !== "whole"
        ? { fault, leftOut: "the cluster did not recover from an earlier fault" }
        : typeof target === "string"
          ? { fault, leftOut: target }
          : await injectFault(cluster, fault, target, duration);
    if ("after" in run) now = run.after;
    runs.push(run);
    tell(run);
  }
  return runs;
}

/** Falls back to the address in exported kubeconfigs, such as a tunnel to an internal load balancer. */
async function selectEndpoint(cluster: ListedCluster): Promise<ListedCluster> {
  const { kubeconfig, kubeconfigEndpoint, nodeLocal } = cluster;
  if (nodeLocal || !kubeconfigEndpoint || (await queryApi(createClient(kubeconfig), [])).failure === undefined)
    return cluster;
  return { ...cluster, kubeconfig: withServer(kubeconfig, normalizeEndpoint(kubeconfigEndpoint)) };
}

type Outcome = Pick<Tried, "begun" | "over" | "holders"> | Pick<LeftOut, "leftOut">;

/**
 * The drill keeps sending API requests for this many milliseconds after a fault ends, because a recovering machine can
 * also disrupt requests.
 */
const recoveryTime = 10_000;

/** Injects one fault while sending API requests, then waits until the cluster is healthy again. */
async function injectFault(
  cluster: ListedCluster,
  fault: Fault,
  { machine, args, newLeader, contested }: Aim,
  seconds: number,
): Promise<Run> {
  if (newLeader !== undefined) {
    const [failure] = failures(
      [newLeader],
      await runStep([newLeader], { kind: "leadEtcd", args: [newLeader.name], deadline: 60 }),
    );
    if (failure !== undefined) throw new Error(`cannot prepare the fault "${fault.what}": ${failure}`);
  }
  const witness = selectWitness(cluster, machine);
  const inject = async (): Promise<Outcome> => {
    await pause(1_000);
    const answers = await runStep([machine], { kind: "injectFault", args, deadline: 60 });
    const begun = Date.now();
    const [failure] = failures([machine], answers);
    if (failure !== undefined && answers[0].status === 3) return { leftOut: failure };
    if (failure !== undefined) throw new Error(`cannot inject the fault "${fault.what}": ${failure}`);
    const holders = contested ? pause((seconds - 5) * 1_000).then(() => findHolders(cluster, contested)) : undefined;
    // A killed process is restarted immediately, so this fault has no duration.
    if (fault.does !== "process") await pause(seconds * 1_000);
    const over = Date.now();
    await pause(recoveryTime);
    return { begun, over, holders: await holders };
  };
  const { outcome, ...measured } = await withEndpoint(cluster, witness, async (client) => {
    const stopObserving = await observe(client, witness, seconds + 180);
    const traffic = await trafficDuring(client, inject).catch(async (error: unknown) => {
      await stopObserving();
      throw error;
    });
    return { ...traffic, pod: await stopObserving() };
  });
  if ("leftOut" in outcome) return { fault, leftOut: outcome.leftOut };
  // Check the cluster's health only after the test requests have stopped. The check adds load to every machine and
  // would distort the measurements.
  return { fault, machine: machine.name, ...measured, ...outcome, after: await waitUntilHealthy(cluster, 300) };
}

async function findHolders(cluster: ListedCluster, address: string): Promise<string[]> {
  const balancers = cluster.machines.filter((each) => runsBalancer(cluster, each));
  const text = `ip -o address show to ${quote(address)}\n`;
  const results = await withEach(balancers, ({ ssh }) => onMachine(ssh, { text, limit: 10 }));
  return balancers.filter((_, i) => results[i].stdout.includes(" inet")).map(({ name }) => name);
}

/** Polls the cluster's status until it is healthy, for at most `limit` seconds. Returns the last status. */
async function waitUntilHealthy(cluster: ListedCluster, limit: number): Promise<Report> {
  const end = Date.now() + limit * 1_000;
  for (;;) {
    const found = report(await collectClusterFacts(cluster));
    if (found.state === "whole" || Date.now() > end) return found;
    await pause(1_000);
  }
}

/** Joins the problems of a status report into one line. */
export function formatFindings({ findings }: Report): string {
  return findings.map(({ on, found }) => `${on}: ${found}`).join("; ");
}
