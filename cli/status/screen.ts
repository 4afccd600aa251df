import { columns } from "../printable";
import type { Finding } from "./checks";
import type { MachineReport, Report, State } from "./report";

/** How a word is shown on a terminal that has colours; as it is on one that has none. */
export type Paint = (style: Style, text: string) => string;
export type Style = "bold" | "dim" | "green" | "yellow" | "red";

/** Terminals' own, so that they suit whatever background somebody has. */
const codes: Record<Style, string> = { bold: "1", dim: "2", green: "1;32", yellow: "1;33", red: "1;31" };

export const colours: Paint = (style, text) => (text === "" ? "" : `\u001b[${codes[style]}m${text}\u001b[0m`);
export const plain: Paint = (_, text) => text;

const styleOf: Record<State, Style> = { whole: "green", degraded: "yellow", broken: "red", unknown: "red" };

/** More workers than these are told as one; those with something to do are shown all the same. */
const fewWorkers = 10;

/** A report on one screen: the verdict, what is to be done, then how everything is. Pure. */
export function screen(report: Report, paint: Paint): string {
  const { cluster, state, findings } = report;
  return [
    paint(styleOf[state], `${cluster} is ${state}`) + paint("bold", `: ${verdict(report)}`),
    ...(findings.length > 0 ? ["", ...todo(findings, paint)] : []),
    "",
    ...columns(summary(report), (cell, i) => (i === 0 ? paint("dim", cell) : cell)),
    "",
    ...machines(report, paint),
    "",
  ].join("\n");
}

function verdict({ state, etcd, findings, machines }: Report): string {
  const seat = machines.some(({ role }) => role === "etcd") ? "member of etcd" : "control plane";
  const rest = etcd === undefined ? "" : `; ${tolerance(etcd.mayFail, seat)}`;
  const count = `${findings.length} thing${findings.length === 1 ? "" : "s"} to do`;
  return {
    whole: `nothing to do${rest}`,
    degraded: `it serves, and there ${findings.length === 1 ? "is" : "are"} ${count}${rest}`,
    broken: `it does not serve as it should; ${count}`,
    unknown: "too little answers to say how it is",
  }[state];
}

/** How many of the machines that etcd is on may fail now. */
function tolerance(mayFail: number, seat: string): string {
  if (mayFail === 0) return `no ${seat} may fail now`;
  return mayFail === 1
    ? `one ${seat} may fail`
    : `${mayFail} ${seat === "control plane" ? "control planes" : "members of etcd"} may fail`;
}

function todo(findings: Finding[], paint: Paint): string[] {
  const width = Math.max(...findings.map(({ on }) => on.length));
  return findings.flatMap(({ on, severity, found, fix }) => [
    `  ${paint(severity === "degraded" ? "yellow" : "red", on.padEnd(width))}  ${found}`,
    `  ${" ".repeat(width)}  ${paint("dim", "to do:")} ${fix}`,
  ]);
}

function summary({
  endpoint,
  leaders,
  etcd,
  virtualAddress,
  nextCertificate: next,
  lastBackup: backup,
  ...report
}: Report) {
  const { url, ready, milliseconds, answered, by: way } = endpoint;
  const there = way === undefined ? "" : `, as ${way} finds: it is not to be reached from here`;
  const by = answered === undefined ? there : `, by ${answered}`;
  const loops = Object.entries(leaders).map(([loop, machine]) => `${loop} on ${machine}`);
  const balancers = report.machines.flatMap(({ name, backends }) =>
    backends === undefined ? [] : [`${name} finds ${backends.up} of ${backends.all} API servers up`],
  );
  const rows: [string, string | undefined][] = [
    ["endpoint", ready ? `${url} is ready in ${milliseconds} ms${by}` : `${url} is not ready`],
    ["load balancers", balancers.join(", ")],
    [
      "virtual address",
      virtualAddress && `${virtualAddress.address} is on ${virtualAddress.holders.join(", ") || "none"}`,
    ],
    ["control loops", loops.join(", ")],
    ["etcd", etcd && etcdLine(etcd)],
    ["next certificate", next && `${next.file}${next.machine ? ` of ${next.machine}` : ""} ends in ${next.days} days`],
    [
      "last backup",
      backup ? `${age(backup.saved, report.time)} ago on ${backup.machine}, ${mebibytes(backup.bytes)}` : "none",
    ],
  ];
  return rows.filter((row): row is [string, string] => Boolean(row[1]));
}

function etcdLine({ voters, healthy, quorum, mayFail, leader, bytes, quotaBytes }: NonNullable<Report["etcd"]>) {
  const may = mayFail === 0 ? "none may fail" : `${mayFail === 1 ? "one" : mayFail} may fail`;
  const size = `${mebibytes(bytes)}${quotaBytes ? ` of ${mebibytes(quotaBytes)}` : ""}`;
  return `${healthy} of ${voters} healthy, quorum ${quorum}, ${may}; ${leader ?? "nobody"} leads; ${size}`;
}

/** In the largest unit that there are two of. */
function age(from: string, to: string): string {
  const minutes = Math.round((Date.parse(to) - Date.parse(from)) / 60_000);
  if (minutes >= 2880) return `${Math.floor(minutes / 1440)} days`;
  return minutes >= 120 ? `${Math.floor(minutes / 60)} h` : `${minutes} min`;
}

function mebibytes(bytes: number): string {
  return bytes >= 1024 ** 3 ? `${Math.round(bytes / 1024 ** 3)} GiB` : `${Math.round(bytes / 1024 ** 2)} MiB`;
}

function machines(report: Report, paint: Paint): string[] {
  const { findings } = report;
  const isOdd = ({ name }: MachineReport) => findings.some(({ on }) => on === name);
  const workers = report.machines.filter(({ role }) => role === "worker");
  const hidden = workers.length > fewWorkers ? workers.filter((each) => !isOdd(each)) : [];
  const shown = report.machines.filter((each) => !hidden.includes(each));
  const head = ["MACHINE", "ROLE", "NODE", "KUBERNETES", "API SERVER", "ETCD", "SSH"];
  const rows = shown.map(({ name, role, node, kubernetesVersion, apiServer, etcd, reachable }) => [
    name,
    role,
    node,
    kubernetesVersion,
    apiServer,
    etcd,
    reachable === undefined ? undefined : reachable ? "ok" : "no answer",
  ]);
  // A column that nobody has anything in is none.
  const used = head.map((_, i) => rows.some((row) => row[i] !== undefined));
  const cells = [head, ...rows].map((row) => row.filter((_, i) => used[i]).map((cell) => cell ?? "-"));
  const lines = columns(cells, (cell, column, row) => {
    if (row === 0 || cell.trim() === "-") return paint("dim", cell);
    return column > 0 && bad.test(cell) ? paint("yellow", cell) : cell;
  });
  return hidden.length === 0 ? lines : [...lines, paint("dim", `and ${hidden.length} more workers that are ready`)];
}

/** What a cell says where something is to be done. */
const bad = /^(not ready|not healthy|no answer|missing|cordoned|learner|unlisted)/;
