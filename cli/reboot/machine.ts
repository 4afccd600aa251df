import { setTimeout as pause } from "node:timers/promises";
import { drainFiles } from "../../components/machine-spec/drain";
import type { ListedCluster, ListedMachine } from "../../components/remote/inventory";
import { dataDeadline } from "../../components/remote/step-kinds";
import { type ProxyOptions, proxyFiles } from "../../components/util/proxy";
import { runsBalancer } from "../lib/roles";
import { failures, type MachineStep, runStep } from "../lib/ssh/run-step";
import type { Observed } from "./order";

export interface Settings {
  /** The time limit for the boot and for each health check, in seconds. */
  timeout: number;
  /** The time limit for each wait of the drain, in seconds. */
  drainTimeout?: number;
  command?: string;
  proxy?: ProxyOptions;
}

export function rebootStep(
  action: string,
  { timeout, drainTimeout, command, proxy }: Settings,
): MachineStep<"reboot", ListedMachine> {
  const verbose = action === "reboot" || action === "finish";
  return {
    kind: "reboot",
    args: [action],
    input: ({ name }) => ({
      name,
      timeout: `${timeout}`,
      ...drainFiles(drainTimeout),
      ...(command !== undefined && { command, ...proxyFiles(proxy) }),
    }),
    deadline: verbose ? timeout + dataDeadline : 150,
    verbose,
  };
}

/** Reads the state of each machine. Throws if any machine is unreachable. */
export async function observe(machines: ListedMachine[], settings: Settings): Promise<Observed[]> {
  const answers = await runStep(machines, rebootStep("state", settings));
  const errors = failures(machines, answers);
  if (errors.length > 0)
    throw new Error(
      `${errors.join("\n")}\nNothing was changed. Start these machines, or select only the other machines.`,
    );
  return machines.map((machine, i) => ({ ...machine, states: answers[i].stdout.split("\n") }));
}

/** Reboots one machine, or resumes its reboot. Returns an error that describes the machine's state, or no error. */
export async function rebootMachine(cluster: ListedCluster, machine: Observed, settings: Settings): Promise<string[]> {
  const isNode = machine.role === "control-plane" || machine.role === "worker";
  let state = `was not rebooted${isNode ? "; if its drain had started, it stays cordoned" : ""}`;
  const cordoned = isNode ? "; it is drained and cordoned" : "";
  try {
    if (!machine.states.includes("rebooted")) {
      await requireStandby(cluster, machine, settings);
      const answers = await runStep([machine], rebootStep("reboot", settings));
      if (answers[0].status === 255)
        state = "may still reboot, because its script continues without the SSH connection";
      const [error] = failures([machine], answers);
      if (error !== undefined) throw new Error(error);
      state = `did not return from its reboot${cordoned}; check its console`;
      await awaitBoot(machine, settings);
    }
    state = `has booted, but is not healthy${cordoned}`;
    const [error] = failures([machine], await runStep([machine], rebootStep("finish", settings)));
    if (error?.includes("has not recovered from the drain")) state = "has booted, and is healthy";
    if (error !== undefined) throw new Error(error);
    return [];
  } catch (error) {
    return [`${(error as Error).message}\n${machine.name} ${state}.`];
  }
}

async function requireStandby(cluster: ListedCluster, machine: ListedMachine, settings: Settings): Promise<void> {
  const peers = cluster.machines.filter((each) => runsBalancer(cluster, each) && each.name !== machine.name);
  if (!runsBalancer(cluster, machine) || peers.length === 0) return;
  if (!(await runStep(peers, rebootStep("state", settings))).some(({ stdout }) => /^standby$/m.test(stdout)))
    throw new Error("no other load balancer is ready to serve the virtual IP; run 'kubeadm-ha status'");
}

async function awaitBoot(machine: ListedMachine, settings: Settings): Promise<void> {
  const end = Date.now() + settings.timeout * 1000;
  for (;;) {
    await pause(2_000);
    const answers = await runStep([machine], rebootStep("state", settings));
    if (/^rebooted$/m.test(answers[0].stdout)) return;
    const [reason = "the machine is still running"] = failures([machine], answers);
    if (Date.now() > end) throw new Error(`waited ${settings.timeout} s for the boot; last seen: ${reason}`);
  }
}
