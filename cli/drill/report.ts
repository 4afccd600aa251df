import { columns } from "../lib/output";
import { dnsGuarantee, type Guarantee, guarantees } from "./faults";
import { disruptions, type PodView, type Probe } from "./observe";
import { formatFindings, type Run } from "./run";
import type { RequestRecord } from "./traffic";

/**
 * The output of `kubeadm-ha drill --output json`. Later versions may add fields, but existing fields keep their names
 * and meanings.
 */
export interface DrillReport {
  version: 1;
  /** The cluster's name. */
  cluster: string;
  /** Whether the cluster passed the test for every fault. See {@link FaultReport.kept}. */
  kept: boolean;
  faults: FaultReport[];
}

/** The result of one fault. */
export interface FaultReport {
  /** The name that `--only` accepts. */
  name: string;
  /** A short description of the fault. */
  what: string;
  /**
   * Whether the cluster passed the test: API and DNS outages stayed within their limits, no write was lost, the virtual
   * IP had one holder, and the cluster recovered. Also true if the fault was skipped.
   */
  kept: boolean;
  /** The reason why the fault was skipped. If set, the fields below are absent. */
  leftOut?: string;
  /** The machine on which the fault was injected. */
  machine?: string;
  reads?: Figures;
  writes?: Figures;
  /** The number of acknowledged writes that were missing after the fault. */
  lost?: number;
  /** The longest allowed time without a successful API response, in seconds. */
  promised?: Guarantee;
  /** Seconds from the end of the fault until the cluster was healthy. Absent if it did not recover in 5 minutes. */
  wholeAfter?: number;
  /** The remaining problems, if the cluster did not recover. */
  findings?: string;
  /** What a pod on a healthy node saw. */
  pod?: PodReport;
  /** The reason why `pod` is absent. */
  podSkipped?: string;
  /** The machines that held the virtual IP near the end of a partition. */
  holders?: string[];
}

export interface PodReport {
  node: string;
  /** Queries to cluster DNS. */
  dns: ProbeFigures;
  /** New connections to the `kubernetes` Service. */
  service: ProbeFigures;
  /** The limit for `dns.seconds`. Absent unless CoreDNS runs on every node. */
  dnsLimit?: number;
}

export interface ProbeFigures {
  sent: number;
  failed: number;
  /** The total length of the periods in which some or all probes failed. */
  seconds: number;
}

/** The statistics of either the read requests or the write requests during one fault. */
export interface Figures {
  /** The number of requests sent. */
  sent: number;
  /** The number of requests that failed. */
  failed: number;
  /** The longest time without a successful response to any request, in seconds. */
  gap: number;
}

export function drillReport(cluster: string, runs: Run[]): DrillReport {
  const faults = runs.map(faultReport);
  return { version: 1, cluster, kept: faults.every(({ kept }) => kept), faults };
}

export function faultReport(run: Run): FaultReport {
  const { name, what, promise = guarantees } = run.fault;
  if ("leftOut" in run) return { name, what, kept: true, leftOut: run.leftOut };
  const { machine, requests, over, after, pod, holders } = run;
  const reads = figures(requests.filter(({ write }) => !write));
  const writes = figures(requests.filter(({ write }) => write));
  const lost = run.lost.length;
  const healthy = after.state === "whole";
  const measured = {
    machine,
    reads,
    writes,
    lost,
    promised: promise,
    ...(healthy
      ? { wholeAfter: Math.round((Date.parse(after.time) - over) / 1_000) }
      : { findings: formatFindings(after) }),
    ...(typeof pod === "string" ? { podSkipped: pod } : { pod: podReport(pod) }),
    holders,
  };
  return { name, what, kept: violations(measured).length === 0, ...measured };
}

function podReport({ node, dns, service, localDns }: PodView): PodReport {
  return { node, dns: probeFigures(dns), service: probeFigures(service), ...(localDns && { dnsLimit: dnsGuarantee }) };
}

export function probeFigures(probes: Probe[]): ProbeFigures {
  const seconds = disruptions(probes).reduce((sum, [from, to]) => sum + to - from, 0) / 1_000;
  return { sent: probes.length, failed: probes.filter(({ ok }) => !ok).length, seconds };
}

/** The guarantees that were not met. */
function violations(report: Partial<FaultReport>): string[] {
  const { reads, writes, promised = guarantees, lost = 0, pod, holders, findings } = report;
  const late = (reads?.gap ?? 0) > promised.read || (writes?.gap ?? 0) > promised.write;
  return [
    late && `gap too long: the limit is ${promised.read} s for reads and ${promised.write} s for writes`,
    lost > 0 && `acknowledged writes lost: ${lost}`,
    pod?.dnsLimit && pod.dns.seconds > pod.dnsLimit && `DNS failed for too long: the limit is ${pod.dnsLimit} s`,
    holders && holders.length !== 1 && `the virtual IP was held by ${holders.join(" and ") || "no machine"}`,
    findings !== undefined && `cluster did not recover: ${findings}`,
  ].filter((each) => typeof each === "string");
}

function figures(requests: RequestRecord[]): Figures {
  const failed = requests.filter(({ failure }) => failure !== undefined).length;
  return { sent: requests.length, failed, gap: Math.max(...gaps(requests).map(([from, to]) => to - from)) / 1_000 };
}

/**
 * The intervals between consecutive successful responses, as Unix times in milliseconds. A response counts when it
 * arrives, not when its request was sent, because a client that is still waiting has not been served.
 */
export function gaps(requests: RequestRecord[]): [from: number, to: number][] {
  const sent = requests.map(({ sent }) => sent);
  const answers = requests.filter(({ failure }) => failure === undefined).map(({ ended }) => ended);
  const times = [Math.min(...sent), ...answers, Math.max(...sent)].sort((a, b) => a - b);
  return times.slice(1).map((time, i) => [times[i], time]);
}

const heading = [
  "FAULT",
  "MACHINE",
  "READS FAILED",
  "GAP",
  "WRITES FAILED",
  "GAP",
  "POD DNS",
  "POD API",
  "HEALTHY AFTER",
  "",
];

/** Formats the report as text: one row per fault, and a summary line. */
export function table({ cluster, faults, kept }: DrillReport): string {
  const lines = columns([heading, ...faults.map(cells)]).map((line) => line.trimEnd());
  const verdict = triedNone({ faults }) ? "every fault was skipped" : `${kept ? "" : "not "}all guarantees were met`;
  return `${lines.join("\n")}\n\n${cluster}: ${verdict}\n`;
}

/** Whether every fault was skipped. */
export function triedNone({ faults }: Pick<DrillReport, "faults">): boolean {
  return faults.every(({ leftOut }) => leftOut !== undefined);
}

function cells(report: FaultReport): string[] {
  const { what, machine = "-", leftOut, reads, writes, pod, podSkipped, wholeAfter } = report;
  if (reads === undefined || writes === undefined)
    return [what, machine, ...heading.slice(2, -1).fill("-"), `skipped: ${leftOut}`];
  const share = ({ failed, sent }: Figures) => `${failed} of ${sent}`;
  return [
    what,
    machine,
    share(reads),
    inSeconds(reads.gap),
    share(writes),
    inSeconds(writes.gap),
    ...[pod?.dns, pod?.service].map((each) => (each ? inSeconds(each.seconds) : "-")),
    wholeAfter === undefined ? "-" : `${wholeAfter} s`,
    [...violations(report), ...(podSkipped ? [`not measured from a pod: ${podSkipped}`] : [])].join("; "),
  ];
}

export const inSeconds = (gap: number) => `${gap.toFixed(1)} s`;
