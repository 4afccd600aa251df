import { setTimeout as pause } from "node:timers/promises";
import type { ListedCluster } from "../../components/remote/inventory";
import { clientOf } from "../kubeconfig";
import { failures, runStep } from "../run-step";
import { type Report, report } from "../status/report";
import { factsOfCluster } from "../status/status";
import { type Aim, aim, type Fault } from "./faults";
import { type Traffic, trafficDuring } from "./traffic";

/** A fault that was tried. */
export interface Tried extends Traffic {
  fault: Fault;
  /** The machine that had it. */
  machine: string;
  /** When it had begun, in milliseconds since 1970. */
  begun: number;
  /** When it was over. */
  over: number;
  /** How the cluster was when it was whole again, or when that took too long. */
  after: Report;
}

/** A fault that was not tried. */
export interface LeftOut {
  fault: Fault;
  /** Why. */
  leftOut: string;
}

export type Run = Tried | LeftOut;

/** What a drill does. */
export interface Plan {
  cluster: ListedCluster;
  faults: Fault[];
  /** How long each lasts. */
  seconds: number;
  /** Gets each as soon as it is through. */
  tell: (run: Run) => void;
}

/** Tries one fault after the other, as long as the cluster is whole. Throws where it is not so before the first. */
export async function runDrill({ cluster, faults, seconds, tell }: Plan): Promise<Run[]> {
  let now = await waitUntilHealthy(cluster, 60);
  if (now.endpoint.by !== undefined)
    throw new Error(`a drill asks the API all the time, and ${now.endpoint.url} is not to be reached from here`);
  if (now.state !== "whole")
    throw new Error(`a drill takes a cluster that is whole, and 'kubeadm-ha status' finds: ${findingsOf(now)}`);
  const runs: Run[] = [];
  for (const fault of faults) {
    const target = aim(fault, { report: now, cluster }, seconds);
    const run: Run =
      now.state !== "whole"
        ? { fault, leftOut: "the cluster is not whole" }
        : typeof target === "string"
          ? { fault, leftOut: target }
          : await injectFault(cluster, fault, target, seconds);
    if ("after" in run) now = run.after;
    runs.push(run);
    tell(run);
  }
  return runs;
}

type Outcome = Pick<Tried, "begun" | "over"> | Pick<LeftOut, "leftOut">;

/** Milliseconds for which clients go on asking: who is back may be in somebody's way. */
const rest = 10_000;

/** Has a fault befall a machine while clients ask, then waits until all is well again. */
async function injectFault(
  cluster: ListedCluster,
  fault: Fault,
  { machine, args }: Aim,
  seconds: number,
): Promise<Run> {
  const client = clientOf(cluster.kubeconfig);
  const { outcome, ...traffic } = await trafficDuring<Outcome>(client, async () => {
    await pause(1_000);
    const answers = await runStep([machine], { kind: "injectFault", args, deadline: 60 });
    const begun = Date.now();
    const [wrong] = failures([machine], answers);
    if (wrong !== undefined && answers[0].status === 3) return { leftOut: wrong };
    if (wrong !== undefined) throw new Error(`"${fault.what}" could not be tried: ${wrong}`);
    // A program that is killed is started again at once.
    if (fault.does !== "process") await pause(seconds * 1_000);
    const over = Date.now();
    await pause(rest);
    return { begun, over };
  });
  if ("leftOut" in outcome) return { fault, leftOut: outcome.leftOut };
  // Only now: a look at every machine is work for all of them, which clients would feel.
  return { fault, machine: machine.name, ...traffic, ...outcome, after: await waitUntilHealthy(cluster, 300) };
}

/** Looks until a cluster is whole, for so many seconds; gives how it was last. */
async function waitUntilHealthy(cluster: ListedCluster, limit: number): Promise<Report> {
  const end = Date.now() + limit * 1_000;
  for (;;) {
    const found = report(await factsOfCluster(cluster));
    if (found.state === "whole" || Date.now() > end) return found;
    await pause(1_000);
  }
}

/** What is to be done, on a line. */
export function findingsOf({ findings }: Report): string {
  return findings.map(({ on, found }) => `${on}: ${found}`).join("; ");
}
