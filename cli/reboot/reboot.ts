import type { ProxyOptions } from "../../components/util/proxy";
import { joinNames } from "../../components/util/text";
import type { FlagValues } from "../lib/command";
import { printable, say } from "../lib/output";
import { runOrThrow } from "../lib/ssh/run-step";
import { withEach } from "../lib/ssh/ssh";
import { openCluster } from "../lib/stack/stack";
import { readStackState } from "../lib/stack-state";
import type { reboot } from "./command";
import { observe, rebootMachine, rebootStep } from "./machine";
import { type Observed, rebootOrder, select } from "./order";

type Flags = FlagValues<typeof reboot.flags>;

/** The options of a cluster that apply to a reboot. */
interface RebootOptions {
  install?: { proxy?: ProxyOptions };
  upgrade?: { maxUnavailable?: number };
}

export async function rebootMachines(flags: Flags, names: string[]): Promise<number> {
  const batchSize = flags.batch === undefined ? undefined : parseCount("--batch", flags.batch);
  const timeout = flags.timeout === undefined ? undefined : parseCount("--timeout", flags.timeout);
  const state = await readStackState(flags.stack, { showSecrets: true });
  const cluster = openCluster(state, flags.cluster);
  const { install, upgrade }: RebootOptions = state.findComponent("KubeadmCluster", cluster.name)?.inputs ?? {};
  const limits = { timeout: timeout ?? 600, drainTimeout: timeout ?? cluster.drainTimeout };
  const settings = { ...limits, command: flags.command, proxy: install?.proxy };
  const balancers = cluster.machines.filter(({ role }) => role === "load-balancer");
  const selected = select(cluster, names, flags).filter((machine) => {
    const skipped = names.length === 0 && !flags.cancel && balancers.length === 1 && machine === balancers[0];
    if (skipped) say(`note: skipping ${machine.name}, the only load balancer; name it to reboot it with an API outage`);
    return !skipped;
  });
  const observed = await observe(selected, settings);
  const pending = observed.filter(({ states }) => states.includes("pending"));
  if (flags.cancel) {
    await runOrThrow(pending, rebootStep("cancel", settings));
    say(`Canceled the reboot of: ${joinNames(pending) || "no machine"}.`);
    return 0;
  }
  if (pending.length > 0) say("Resuming an unfinished run. To start a new run instead, first use --cancel.");
  const due =
    pending.length > 0 ? pending : observed.filter(({ states }) => !flags["if-needed"] || states.includes("needed"));
  const order = rebootOrder(due, batchSize ?? upgrade?.maxUnavailable);
  const effects = await runOrThrow(due, rebootStep(flags.yes ? "allowed" : "preview", settings));
  if (!flags.yes || order.length === 0) {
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
}

function parseCount(flag: string, value: string): number {
  if (!/^[1-9]\d{0,4}$/.test(value))
    throw new Error(`${flag} "${value}" is invalid; expected: a number from 1 to 99999`);
  return Number(value);
}
