import type { ListedMachine } from "../../components/remote/inventory";
import type { FlagValues } from "../lib/command";
import { isJson } from "../lib/flags";
import { collectApiFacts } from "../lib/health/cluster";
import { type Drift, driftIn, duplicateFix, overrideFix, overridesIn } from "../lib/health/drift";
import { printable, say } from "../lib/output";
import { failures, type MachineStep, runOrThrow, runStep } from "../lib/ssh/run-step";
import { describeOutdated, parseRevision } from "../lib/stack/revision";
import { readCluster, type StoredCluster, selectMachines } from "../lib/stack/stack";
import type { repair } from "./command";
import { findNodeDrift, type NodeDrift, repairNodes } from "./nodes";
import { type Inspection, report, reportAsJson } from "./report";
import { rerunTask } from "./rerun-task";

type Flags = FlagValues<typeof repair.flags>;

export async function repairMachines(flags: Flags, names: string[]): Promise<number> {
  const change = (["yes", "accept", "rejoin", "rerun"] as const).find((flag) => flags[flag] !== undefined);
  if (isJson(flags) && change !== undefined)
    throw new Error(`--${change} cannot be combined with JSON output, which only reports drift; remove one of them`);
  if (flags.rerun !== undefined) {
    if (flags.accept || flags.rejoin !== undefined)
      throw new Error("--rerun cannot be combined with --accept or --rejoin");
    return rerunTask(flags.rerun, names, flags);
  }
  if (flags.rejoin !== undefined && (flags.accept || names.length > 0))
    throw new Error("--rejoin takes one node, and cannot be combined with --accept or other machines");
  const cluster = await readCluster(flags);
  const machines = selectMachines(cluster, flags.rejoin === undefined ? names : [flags.rejoin]);
  const found = await inspect(machines, cluster);
  if (isJson(flags)) return reportAsJson(found);
  if (flags.rejoin !== undefined) {
    if (!found[0].states.includes("reset"))
      throw new Error(`cannot rejoin ${flags.rejoin}: ${found[0].skipped ?? "it is not a node that was reset"}`);
    return rerunTask("join", [flags.rejoin], { ...flags, cluster: cluster.name });
  }
  const usable = found.filter(({ skipped }) => skipped === undefined);
  const due = usable.filter(({ drift, states }) => drift.length > 0 || (flags.accept && states.includes("unrecorded")));
  const status = report(found);
  if (due.length === 0 && (flags.accept || listNodeDrift(found).length === 0)) return status;
  if (!flags.yes) {
    say(`Nothing was changed. Add --yes to ${flags.accept ? "accept" : "repair"} these differences.`);
    return 1;
  }
  for (const [action, { machine }] of flags.accept ? due.map((each) => ["accept", each] as const) : repairOrder(due))
    await runOrThrow([machine], { ...repairStep(action, machine.name), deadline: 3600, verbose: true });
  const remaining = due.length === 0 ? found : await inspect(machines, cluster);
  if (flags.accept || listNodeDrift(remaining).length === 0) return report(remaining);
  await repairNodes(listNodeDrift(remaining), { ...flags, cluster: cluster.name });
  return report(await inspect(machines, cluster));
}

function listNodeDrift(found: Inspection[]): NodeDrift[] {
  return found.flatMap(({ node, skipped }) => (skipped === undefined && node) || []);
}

/**
 * Services come first, because static pods need their kubelet and the load balancer. Failed API servers come before
 * working API servers, which may restart only while all others are ready.
 */
function repairOrder(due: Inspection[]): [string, Inspection][] {
  const isManifest = ({ name }: Drift): boolean => name.startsWith("/etc/kubernetes/manifests/");
  const rank = ({ states }: Inspection): number => (states.includes("unready") ? 0 : 1);
  const sorted = [...due].sort((a, b) => rank(a) - rank(b));
  return [
    ...sorted.filter(({ drift }) => !drift.every(isManifest)).map((each): [string, Inspection] => ["services", each]),
    ...sorted.filter(({ drift }) => drift.some(isManifest)).map((each): [string, Inspection] => ["static_pods", each]),
  ];
}

function repairStep(...args: string[]): MachineStep<"repair", ListedMachine> {
  return { kind: "repair", args, input: ({ role, address }) => ({ role, address }), deadline: 30 };
}

async function inspect(machines: ListedMachine[], cluster: StoredCluster): Promise<Inspection[]> {
  const { revisions = {} } = cluster;
  const answers = printable(await runStep(machines, repairStep("show")));
  const { nodes } = printable(await collectApiFacts(cluster));
  const blockers = answers.map(({ stdout }, i) => {
    const [, operation, advice] = /^busy (\S+) (.*)/m.exec(stdout) ?? [];
    return operation && `a ${operation} is running or unfinished on ${machines[i].name}; ${advice}`;
  });
  // A restore affects the whole cluster, even a machine that it has not reached yet.
  const restore = blockers.find((each) => each?.startsWith("a restore "));
  return machines.map((machine, i) => {
    const states = answers[i].stdout.split("\n");
    const reset =
      states[0] === "reset"
        ? `the node was reset or has not joined; to join it, run 'kubeadm-ha repair --rejoin ${machine.name}'`
        : undefined;
    const duplicates = states.flatMap((line) => /^duplicate (.*)/.exec(line)?.[1] ?? []);
    const duplicate = duplicates.length > 0 ? [...duplicates, duplicateFix].join("; ") : undefined;
    const [failure] = failures([machine], [answers[i]]);
    return {
      machine,
      states,
      drift: driftIn(answers[i].stdout),
      overrides: overridesIn(answers[i].stdout).map((text) => `${text}; ${overrideFix}`),
      node: findNodeDrift(machine, nodes),
      outdated: describeOutdated(machine.name, parseRevision(answers[i].stdout), revisions[machine.name])?.join("; "),
      skipped: failure?.replace(`${machine.name}: `, "") ?? reset ?? blockers[i] ?? restore ?? duplicate,
    };
  });
}
