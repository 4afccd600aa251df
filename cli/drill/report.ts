import { columns } from "../printable";
import { type Guarantee, guarantees } from "./faults";
import { findingsOf, type Run } from "./run";
import type { RequestRecord } from "./traffic";

/** What `kubeadm-ha drill --output json` prints. Fields may come, and what is there keeps its name and its meaning. */
export interface DrillReport {
  version: 1;
  /** The cluster's name. */
  cluster: string;
  /** Whether all was as promised. */
  kept: boolean;
  faults: FaultReport[];
}

/** What came of one fault. */
export interface FaultReport {
  /** Its name, as `--only` has it, and in words. */
  name: string;
  what: string;
  /** Whether all was as promised; true, too, where it was left out. */
  kept: boolean;
  /** Why it was not tried; then there is nothing below. */
  leftOut?: string;
  /** The machine that had it. */
  machine?: string;
  reads?: Figures;
  writes?: Figures;
  /** How many writes were acknowledged and are not there. */
  lost?: number;
  /** The longest gaps that are promised, in seconds. */
  promised?: Guarantee;
  /** Seconds from its end until the cluster was whole; left out where it was not after 5 minutes. */
  wholeAfter?: number;
  /** What was not as it should be by then. */
  findings?: string;
}

/** What came of reads, or of writes. */
export interface Figures {
  /** How many were sent. */
  sent: number;
  /** How many of them failed. */
  failed: number;
  /** The longest time without an answer to any of them, in seconds. */
  gap: number;
}

/** What a drill has found out. Pure. */
export function drillReport(cluster: string, runs: Run[]): DrillReport {
  const faults = runs.map(faultReport);
  return { version: 1, cluster, kept: faults.every(({ kept }) => kept), faults };
}

/** The same of one fault. Pure. */
export function faultReport(run: Run): FaultReport {
  const { name, what, promise = guarantees } = run.fault;
  if ("leftOut" in run) return { name, what, kept: true, leftOut: run.leftOut };
  const { machine, requests, over, after } = run;
  const reads = figures(requests.filter(({ write }) => !write));
  const writes = figures(requests.filter(({ write }) => write));
  const lost = run.lost.length;
  const whole = after.state === "whole";
  return {
    name,
    what,
    kept: whole && lost === 0 && reads.gap <= promise.read && writes.gap <= promise.write,
    machine,
    reads,
    writes,
    lost,
    promised: promise,
    ...(whole ? { wholeAfter: Math.round((Date.parse(after.time) - over) / 1_000) } : { findings: findingsOf(after) }),
  };
}

function figures(requests: RequestRecord[]): Figures {
  const failed = requests.filter(({ failure }) => failure !== undefined).length;
  return { sent: requests.length, failed, gap: Math.max(...gaps(requests).map(([from, to]) => to - from)) / 1_000 };
}

/**
 * The times between one answer and the next, whichever request that was to: who waits for a slow one has none yet.
 * In milliseconds since 1970. Pure.
 */
export function gaps(requests: RequestRecord[]): [from: number, to: number][] {
  const sent = requests.map(({ sent }) => sent);
  const answers = requests.filter(({ failure }) => failure === undefined).map(({ ended }) => ended);
  const times = [Math.min(...sent), ...answers, Math.max(...sent)].sort((a, b) => a - b);
  return times.slice(1).map((time, i) => [times[i], time]);
}

const heading = ["FAULT", "ON", "READS FAILED", "GAP", "WRITES FAILED", "GAP", "WHOLE AFTER", ""];

/** The same for people: a line for each fault, and one for all. Pure. */
export function table({ cluster, faults, kept }: DrillReport): string {
  const lines = columns([heading, ...faults.map(cells)]).map((line) => line.trimEnd());
  const verdict = triedNone({ faults }) ? "nothing could be tried" : `${kept ? "" : "not "}all as promised`;
  return `${lines.join("\n")}\n\n${cluster}: ${verdict}\n`;
}

/** Whether every fault was left out. */
export function triedNone({ faults }: Pick<DrillReport, "faults">): boolean {
  return faults.every(({ leftOut }) => leftOut !== undefined);
}

function cells({ what, machine = "-", leftOut, reads, writes, lost = 0, promised, ...rest }: FaultReport): string[] {
  if (reads === undefined || writes === undefined || promised === undefined)
    return [what, machine, "-", "-", "-", "-", "-", `left out: ${leftOut}`];
  const { wholeAfter, findings } = rest;
  const share = ({ failed, sent }: Figures) => `${failed} of ${sent}`;
  const late = reads.gap > promised.read || writes.gap > promised.write;
  const broken = [
    ...(late ? [`promised are ${promised.read} s and ${promised.write} s`] : []),
    ...(lost > 0 ? [`${lost} acknowledged writes are lost`] : []),
    ...(findings === undefined ? [] : [`not whole: ${findings}`]),
  ];
  return [
    what,
    machine,
    share(reads),
    inSeconds(reads.gap),
    share(writes),
    inSeconds(writes.gap),
    wholeAfter === undefined ? "-" : `${wholeAfter} s`,
    broken.join("; "),
  ];
}

/** With one digit behind the point. */
export const inSeconds = (gap: number) => `${gap.toFixed(1)} s`;
