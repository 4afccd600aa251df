// Finds out which machines are down. Unreachable is not enough, because the fault may be on the way to the machine.

import type { ListedCluster } from "../../remote/inventory";
import { runNow } from "../../remote/run-now";
import type { SshRoute } from "../../remote/ssh-files";

/** The machines that serve the cluster, and those that do not. */
export type Observation = Record<"up" | "down", Set<string>>;

const deadline = 30;

/** Queries the control-plane nodes. Returns undefined if none of them is reachable and has quorum. */
export async function observeCluster({ machines }: ListedCluster): Promise<Observation | undefined> {
  const input = { machines: machines.map(({ name, role, address }) => `${name} ${role} ${address}\n`).join("") };
  const observers = machines.filter(({ role }) => role === "control-plane");
  const results = await Promise.all(
    observers.map(({ ssh }) => runNow("observeMachines", ssh, { args: [], input, deadline })),
  );
  const answers = results.filter(({ outcome }) => outcome === "succeeded");
  if (answers.length === 0) return undefined;
  const lines = new Set(answers.flatMap(({ stdout }) => stdout.split("\n")));
  const names = machines.map(({ name }) => name);
  const up = new Set(names.filter((name) => lines.has(`${name} up`)));
  return { up, down: new Set(names.filter((name) => lines.has(`${name} down`) && !up.has(name))) };
}

export async function isUnreachable(route: SshRoute): Promise<boolean> {
  return (await runNow("checkVm", route, { args: ["login"], input: {}, deadline })).outcome === "unreachable";
}

/** Whether the machine is the cluster's only load balancer, runs none, or has a peer that can take over. */
export async function hasStandby({ machines, colocated }: ListedCluster, name: string): Promise<boolean> {
  const balancers = machines.filter(({ role }) => role === (colocated ? "control-plane" : "load-balancer"));
  const peers = balancers.filter((each) => each.name !== name);
  if (peers.length === 0 || peers.length === balancers.length) return true;
  const results = await Promise.all(
    peers.map(({ ssh }) => runNow("checkVm", ssh, { args: ["standby"], input: {}, deadline })),
  );
  return results.some(({ outcome }) => outcome === "succeeded");
}
