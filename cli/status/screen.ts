import { describeExpiry } from "../lib/health/certificates";
import type { Finding, Note } from "../lib/health/finding";
import type { MachineReport, Report, State } from "../lib/health/report";
import { columns } from "../lib/output";
import { rotationLines } from "../lib/stack/rotation";
import { groupBy, groupFindings, type Problem } from "./grouping";

/** Styles a string for the terminal, or returns it unchanged if colours are off. */
export type Paint = (style: Style, text: string) => string;
export type Style = "bold" | "dim" | "green" | "yellow" | "red";

/** Standard ANSI colours, so that the terminal's theme keeps them readable on any background. */
const codes: Record<Style, string> = { bold: "1", dim: "2", green: "1;32", yellow: "1;33", red: "1;31" };

export const colours: Paint = (style, text) => (text === "" ? "" : `\u001b[${codes[style]}m${text}\u001b[0m`);
export const plain: Paint = (_, text) => text;

const styleOf: Record<State, Style> = { whole: "green", degraded: "yellow", broken: "red", unknown: "red" };

/** With more workers than this, the table lists only the workers that have findings, and counts the rest. */
const fewWorkers = 10;

/** The maximum number of machines, files or lines that are printed for one problem. The JSON output has no limit. */
const maxListed = 5;

/** Renders a report: the overall state, the problems with their fixes, a summary, and a table of machines. */
export function screen(report: Report, paint: Paint): string {
  const { cluster, state } = report;
  const problems = groupFindings(report);
  const headline = {
    whole: "is healthy",
    degraded: "is degraded",
    broken: "is broken",
    unknown: "has an unknown state",
  };
  return [
    paint(styleOf[state], `${cluster} ${headline[state]}.`) + paint("bold", verdict(report, problems.length)),
    ...problems.flatMap((problem) => ["", ...problemLines(problem, paint)]),
    ...rotationLines(report.rotation),
    ...groupBy(report.notes, ({ found, fix }) => found + fix).flatMap(noteLines),
    "",
    ...columns(summary(report), (cell, i) => (i === 0 ? paint("dim", cell) : cell)),
    "",
    ...machines(report, paint),
    "",
  ].join("\n");
}

/**
 * Returns the sentences that follow the first sentence of the output, such as "lab is degraded.". The result starts
 * with a space.
 */
function verdict({ state, etcd, machines }: Report, problems: number): string {
  const unit = machines.some(({ role }) => role === "etcd") ? "etcd member" : "control-plane node";
  const margin = etcd === undefined ? "" : ` ${tolerance(etcd.mayFail, unit)}`;
  const found = `Found ${count(problems, "problem")}.`;
  return {
    whole: margin,
    degraded: ` ${found} The API is available.${margin}`,
    broken: ` ${found} The API is unavailable or cannot write to etcd.`,
    unknown: ` ${found} Too few checks succeeded to determine the state.`,
  }[state];
}

function tolerance(mayFail: number, unit: string): string {
  return mayFail === 0
    ? `The cluster cannot tolerate the loss of any ${unit} now.`
    : `The cluster tolerates the loss of ${count(mayFail, unit)}.`;
}

function noteLines(same: Note[]): string[] {
  const [{ found, fix }] = same;
  return ["", `note: ${shortList(same.map(({ on }) => on))}: ${found}`, ...errorLine(same, "  "), `  to do: ${fix}`];
}

/** Only the first machine's error is shown. The JSON output has all of them. */
function errorLine(entries: (Finding | Note)[], indent: string): string[] {
  const first = entries.find(({ lastError }) => lastError);
  return first ? [`${indent}on ${first.on}, ${first.lastError}`] : [];
}

function problemLines({ findings, consequences }: Problem, paint: Paint): string[] {
  const [{ fix }] = findings;
  const isSevere = [...findings, ...consequences].some(({ severity }) => severity !== "degraded");
  // Print only the fix for the first machine. The fixes for the other machines differ only in the machine name.
  const repeat = findings.some((each) => each.fix !== fix) ? "; do the same for the other machines" : "";
  const files = findings.flatMap(
    ({ certificate }) => certificate?.file.replace(/^\/etc\/kubernetes\/(pki\/)?/, "") ?? [],
  );
  const effects = groupBy(consequences, ({ kind }) => kind).flatMap((same) => findingLines(same, (on) => on));
  return [
    ...findingLines(findings, (on) => paint(isSevere ? "red" : "yellow", on)).map((line) => `  ${line}`),
    ...errorLine(findings, "    "),
    ...(files.length > 1 ? [`    ${paint("dim", "files:")} ${shortList(files)}`] : []),
    `    ${paint("dim", "to do:")} ${fix}${repeat}`,
    ...(effects.length > 0 ? [`    ${paint("dim", "likely consequences:")}`] : []),
    ...effects.map((line) => `      ${line}`),
  ];
}

/** Formats findings of one kind. Machines with the same description share one line. All certificates share one line. */
function findingLines(findings: Finding[], highlight: (on: string) => string): string[] {
  const lines = groupBy(findings, ({ certificate, found }) => (certificate ? "" : found)).map((same) => {
    const text = same.every(({ found }) => found === same[0].found) ? same[0].found : certificatesLine(same);
    return `${highlight(shortList(same.map(({ on }) => on)))}: ${text}`;
  });
  return lines.length > maxListed ? [...lines.slice(0, maxListed), `and ${lines.length - maxListed} more`] : lines;
}

function certificatesLine(findings: Finding[]): string {
  const all = findings.flatMap(({ certificate }) => certificate ?? []);
  const first = Math.min(...all.map(({ days }) => days));
  const state = first < 0 ? "have expired" : "expire soon";
  return `${all.length} certificates ${state} (the first ${describeExpiry(first)})`;
}

function shortList(names: string[]): string {
  const unique = [...new Set(names)];
  const rest = unique.length > maxListed ? ` and ${unique.length - maxListed} more` : "";
  return unique.slice(0, maxListed).join(", ") + rest;
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

function balancersLine(machines: Report["machines"]): string {
  return machines
    .flatMap(({ name, backends }) =>
      backends ? [`${name} reports ${backends.up} of ${backends.all} API servers up`] : [],
    )
    .join(", ");
}

/** Counts the nodes with the same result, because a cluster may have hundreds of nodes. */
function proxiesLine(machines: Report["machines"]): string {
  const results = machines.flatMap(({ backends }) => (backends ? [`${backends.up} of ${backends.all}`] : []));
  return [...new Set(results)]
    .map((result) => `${result} API servers up on ${count(results.filter((each) => each === result).length, "node")}`)
    .join(", ");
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
  const { url, ready, milliseconds, answered, by: relay } = endpoint;
  const relayed = relay === undefined ? "" : `, checked from ${relay} because this computer cannot reach it`;
  const source = answered === undefined ? relayed : `, served by ${answered}`;
  const loops = Object.entries(leaders).map(([loop, machine]) => `${loop} on ${machine}`);
  const rows: [string, string | undefined][] = [
    ["endpoint", ready ? `${url} is ready (${milliseconds} ms${source})` : `${url} is not ready`],
    endpoint.nodeLocal
      ? ["node proxies", proxiesLine(report.machines)]
      : ["load balancers", balancersLine(report.machines)],
    [
      "virtual IP",
      virtualAddress &&
        `${virtualAddress.address} is on ${virtualAddress.holders.join(", ") || "no reachable machine"}`,
    ],
    ["leaders", loops.join(", ")],
    ["etcd", etcd && etcdLine(etcd)],
    [
      "certificate expiry",
      next && `${next.file}${next.machine ? ` on ${next.machine}` : ""} ${describeExpiry(next.days)}`,
    ],
    [
      "last backup",
      backup ? `${age(backup.saved, report.time)} ago on ${backup.machine}, ${mebibytes(backup.bytes)}` : "none",
    ],
    ["recovery", report.recovery?.summary],
  ];
  return rows.filter((row): row is [string, string] => Boolean(row[1]));
}

function etcdLine({ voters, healthy, quorum, mayFail, leader, bytes, quotaBytes }: NonNullable<Report["etcd"]>) {
  const members = `${healthy} of ${voters} members healthy, quorum ${quorum}, tolerates ${count(mayFail, "failure")}`;
  const size = `${mebibytes(bytes)}${quotaBytes ? ` of ${mebibytes(quotaBytes)}` : ""}`;
  return `${members}; ${leader === undefined ? "no leader" : `leader ${leader}`}; ${size}`;
}

/** Formats the time between two dates: in minutes below two hours, in hours below two days, and otherwise in days. */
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
  const hasFindings = ({ name }: MachineReport) => findings.some(({ on }) => on === name);
  const workers = report.machines.filter(({ role }) => role === "worker");
  const hidden = workers.length > fewWorkers ? workers.filter((each) => !hasFindings(each)) : [];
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
  // Omit empty columns.
  const used = head.map((_, i) => rows.some((row) => row[i] !== undefined));
  const cells = [head, ...rows].map((row) => row.filter((_, i) => used[i]).map((cell) => cell ?? "-"));
  const lines = columns(cells, (cell, column, row) => {
    if (row === 0 || cell.trim() === "-") return paint("dim", cell);
    return column > 0 && bad.test(cell) ? paint("yellow", cell) : cell;
  });
  return hidden.length === 0 ? lines : [...lines, paint("dim", `and ${hidden.length} more workers that are ready`)];
}

/** Cell values that indicate a problem and are highlighted. */
const bad = /^(not ready|not healthy|no answer|missing|cordoned|learner|unlisted)/;
