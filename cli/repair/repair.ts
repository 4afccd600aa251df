import { parseArgs } from "node:util";
import type { ListedMachine } from "../../components/remote/inventory";
import type { Command } from "../lib/command";
import { type Drift, describeDrift, driftIn, duplicateFix } from "../lib/health/drift";
import { printable, say } from "../lib/output";
import { failures, type MachineStep, runOrThrow, runStep } from "../lib/ssh/run-step";
import { describeOutdated, parseRevision, type Revision } from "../lib/stack/revision";
import { clusterOptions, machinesNamed, readCluster } from "../lib/stack/stack";
import { rerunTask } from "./rerun-task";

const usage = `usage: kubeadm-ha repair [MACHINE…] [--yes] [--accept] [--stack STACK] [--cluster NAME]
       kubeadm-ha repair --rejoin NODE [--yes] [--stack STACK] [--cluster NAME]
       kubeadm-ha repair --rerun TASK [MACHINE…] [--yes] [--stack STACK] [--cluster NAME]

Compares the machines with what the stack last applied: static pod manifests, service configuration, systemd units,
kernel settings and package holds. With --yes, it restores them one machine at a time, restarts only the affected
components, and keeps a copy of each replaced file on the machine. It also names machines that have returned to an
earlier snapshot. Without --yes, it changes nothing.

  --yes            perform the repair
  --accept         instead of restoring files, record the current files as correct
  --rejoin NODE    join a node again after 'kubeadm reset'
  --rerun TASK     repeat a task that Pulumi has completed:
                     addons    apply the add-ons
                     network   apply flannel, and check the pod network
                     nodes     write the node allowlist, and make the Nodes match the stack and the machines
                     settings  roll out the stack's settings and encryption keys, on all or the named machines
                     software  install the software and refresh the signing keys, on all or the named machines
                     secrets   re-encrypt the Secrets with the first key
                     recovery  store the settings for a recovery on the machines
                     join      prepare the named machines, and join those that are not in the cluster
  --stack STACK    the stack (default: the selected stack)
  --cluster NAME   the cluster, if the stack has several

--rejoin and --rerun run 'pulumi up'. If the stack has other pending changes, they fail and leave the task to your next
'pulumi up'.

Exit status: 0 if there is no drift or it was repaired, 1 if drift remains or a machine was skipped, 2 on an error.
`;

interface Inspection {
  machine: ListedMachine;
  drift: Drift[];
  /** The other lines that `repair.sh show` printed, such as `reset`. */
  states: string[];
  /** Why the machine cannot be repaired now. */
  skipped?: string;
  /** How the baseline itself differs from the stack, and the remedy. */
  outdated?: string;
}

export const repair: Command = {
  summary: "find and undo manual changes on the machines",
  usage,
  async run(args) {
    const flag = { type: "boolean" } as const;
    const text = { type: "string" } as const;
    const options = { ...clusterOptions, yes: flag, accept: flag, rejoin: text, rerun: text } as const;
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    if (values.rerun !== undefined) {
      if (values.accept || values.rejoin !== undefined)
        throw new Error("--rerun cannot be combined with --accept or --rejoin");
      return rerunTask(values.rerun, positionals, values);
    }
    if (values.rejoin !== undefined && (values.accept || positionals.length > 0))
      throw new Error("--rejoin takes one node, and cannot be combined with --accept or other machines");
    const cluster = await readCluster(values);
    const machines = machinesNamed(cluster, values.rejoin === undefined ? positionals : [values.rejoin]);
    const found = await inspect(machines, cluster.revisions);
    if (values.rejoin !== undefined) {
      if (!found[0].states.includes("reset"))
        throw new Error(`cannot rejoin ${values.rejoin}: ${found[0].skipped ?? "it is not a node that was reset"}`);
      return rerunTask("join", [values.rejoin], { ...values, cluster: cluster.name });
    }
    const usable = found.filter(({ skipped }) => skipped === undefined);
    const due = usable.filter(
      ({ drift, states }) => drift.length > 0 || (values.accept && states.includes("unrecorded")),
    );
    const status = report(found);
    if (due.length === 0) return status;
    if (!values.yes) {
      say(`Nothing was changed. Add --yes to ${values.accept ? "accept" : "repair"} these differences.`);
      return 1;
    }
    for (const [action, { machine }] of values.accept ? due.map((each) => ["accept", each] as const) : repairOrder(due))
      await runOrThrow([machine], { ...repairStep(action, machine.name), deadline: 3600, verbose: true });
    return report(await inspect(machines, cluster.revisions));
  },
};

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

async function inspect(machines: ListedMachine[], revisions: Record<string, Revision> = {}): Promise<Inspection[]> {
  const answers = printable(await runStep(machines, repairStep("show")));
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
      outdated: describeOutdated(machine.name, parseRevision(answers[i].stdout), revisions[machine.name])?.join("; "),
      skipped: failure?.replace(`${machine.name}: `, "") ?? reset ?? blockers[i] ?? restore ?? duplicate,
    };
  });
}

/** Prints the differences, and returns the exit status. */
function report(found: Inspection[]): number {
  const lines = found.flatMap(({ machine: { name }, drift, skipped, outdated }) =>
    skipped === undefined
      ? [...drift.map(describeDrift), ...(outdated ? [outdated] : [])].map((text) => `${name}: ${text}`)
      : [`${name} was skipped: ${skipped}`],
  );
  const unrecorded = found.filter(({ states }) => states.includes("unrecorded")).map(({ machine }) => machine.name);
  if (unrecorded.length > 0)
    say(
      `note: some machines have no baseline; to record their files, run 'kubeadm-ha repair --accept --yes ${unrecorded.join(" ")}'`,
    );
  process.stdout.write(`${lines.join("\n") || "No drift was found."}\n`);
  return lines.length > 0 ? 1 : 0;
}
