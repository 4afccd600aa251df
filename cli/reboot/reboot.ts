import { parseArgs } from "node:util";
import type { Command } from "../lib/command";
import { printable, say } from "../lib/output";
import { runOrThrow } from "../lib/ssh/run-step";
import { withEach } from "../lib/ssh/ssh";
import { clusterOptions, exportState, requireCluster } from "../lib/stack/stack";
import { observe, rebootMachine, rebootStep } from "./machine";
import { type Observed, rebootOrder, select } from "./order";
import { readProxy } from "./proxy";

const usage = `usage: kubeadm-ha reboot [MACHINE…] [--role ROLE] [--pool POOL] [--if-needed] [--command TEXT] [--yes]
                         [--batch COUNT] [--timeout SECONDS] [--cancel] [--stack STACK] [--cluster NAME]

Reboots all machines, or the selected machines, while the cluster keeps running. For each machine, it checks etcd's
quorum, drains the node, moves the etcd leadership and the virtual IP away, reboots, waits until the machine is healthy,
and uncordons it. It stops at the first failure. Run the same command again to resume. Without --yes, it only shows the
order, and what each drain would delete or wait for. A cluster's only load balancer is rebooted only if you name it,
because the API is then unreachable.

  --role ROLE         only control-plane, etcd, load-balancer or worker machines
  --pool POOL         only the workers of this pool
  --if-needed         only machines on which an installed update needs a reboot
  --command TEXT      a shell command to run as root before each reboot, such as a package upgrade
  --yes               perform the reboots
  --batch COUNT       how many workers reboot at the same time (default: 10% of the selected workers, at least 1)
  --timeout SECONDS   the time limit for each drain, boot and health check (default: 600)
  --cancel            abandon an unfinished run, and uncordon the nodes that it cordoned
  --stack STACK       the stack (default: the selected stack)
  --cluster NAME      the cluster, if the stack has several

Exit status: 0 on success, 1 if the run stopped at a machine, 2 on any other error.
`;

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
const options = {
  ...clusterOptions,
  role: text,
  pool: text,
  "if-needed": flag,
  command: text,
  yes: flag,
  batch: text,
  timeout: text,
  cancel: flag,
};

export const reboot: Command = {
  summary: "reboot the machines one after another, with drains and quorum checks",
  usage,
  async run(args) {
    const { values, positionals: names } = parseArgs({ args, options, allowPositionals: true });
    const batchSize = count("--batch", values.batch);
    const timeout = count("--timeout", values.timeout) ?? 600;
    const state = await exportState(values.stack, "--show-secrets");
    const cluster = requireCluster(JSON.parse(state), values.cluster);
    const settings = { timeout, command: values.command, proxy: readProxy(state, cluster.name) };
    const balancers = cluster.machines.filter(({ role }) => role === "load-balancer");
    const selected = select(cluster, names, values).filter((machine) => {
      const skipped = names.length === 0 && !values.cancel && balancers.length === 1 && machine === balancers[0];
      if (skipped)
        say(`note: skipping ${machine.name}, the only load balancer; name it to reboot it with an API outage`);
      return !skipped;
    });
    const observed = await observe(selected, settings);
    const pending = observed.filter(({ states }) => states.includes("pending"));
    if (values.cancel) {
      await runOrThrow(pending, rebootStep("cancel", settings));
      say(`Canceled the reboot of: ${joinNames(pending) || "no machine"}.`);
      return 0;
    }
    if (pending.length > 0) say("Resuming an unfinished run. To start a new run instead, first use --cancel.");
    const due =
      pending.length > 0 ? pending : observed.filter(({ states }) => !values["if-needed"] || states.includes("needed"));
    const order = rebootOrder(due, batchSize);
    const effects = await runOrThrow(due, rebootStep(values.yes ? "allowed" : "preview", settings));
    if (!values.yes || order.length === 0) {
      const notes = (batch: Observed[]): string =>
        printable(batch.map((each) => effects[due.indexOf(each)]).join("")).replaceAll(/^(?=.)/gm, "   ");
      const last = order.length === 0 ? "No machine to reboot." : "Add --yes to reboot the machines in this order.";
      process.stdout.write(
        `${order.map((batch, i) => `${i + 1}. ${joinNames(batch)}\n${notes(batch)}`).join("")}${last}\n`,
      );
      return 0;
    }
    await runOrThrow(due, rebootStep("enqueue", settings));
    for (const [i, batch] of order.entries()) {
      say(`[${i + 1}/${order.length}] ${joinNames(batch)}`);
      const errors = (await withEach(batch, (machine) => rebootMachine(cluster, machine, settings))).flat();
      if (errors.length === 0) continue;
      say(`error: ${errors.join("\nerror: ")}\nNot started: ${joinNames(order.slice(i + 1).flat()) || "none"}.`);
      say("Fix the problem and run the same command to resume, or use --cancel.");
      return 1;
    }
    process.stdout.write(`Rebooted ${joinNames(order.flat())}.\n`);
    return 0;
  },
};

function joinNames(machines: { name: string }[]): string {
  return machines.map(({ name }) => name).join(", ");
}

function count(flag: string, value?: string): number | undefined {
  if (value !== undefined && !/^[1-9]\d{0,4}$/.test(value))
    throw new Error(`${flag} "${value}" is invalid; expected: a number from 1 to 99999`);
  return value === undefined ? undefined : Number(value);
}
