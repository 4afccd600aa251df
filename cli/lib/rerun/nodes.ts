// A restored Node can have the pod CIDR or the provider ID of an earlier machine, and a Node that registers again gets
// any free CIDR. The steps of the stack cannot correct these fields, because they are immutable. It can also have
// the earlier machine's tunnel endpoint, to which flannel on the other nodes then sends the pod traffic.

import type { ListedMachine } from "../../../components/remote/inventory";
import { joinNames } from "../../../components/util/text";
import { factLines } from "../facts/collect";
import { say } from "../output";
import { failures, runOrThrow, runStep } from "../ssh/run-step";

/** The immutable fields of a Node, or the values that its machine uses. */
export interface NodeSpec {
  name: string;
  cidrs: string[];
  providerId?: string;
}

export interface InspectedMachine extends NodeSpec {
  /** The MAC addresses and IP addresses of flannel's VXLAN devices. */
  tunnel: string[];
}

/**
 * Recreates the Nodes whose pod CIDR or provider ID differs from their machine, and restarts flannel where the tunnel
 * endpoint differs. `node` sends the API requests. Returns false if a Node is still missing. Its kubelet may be able to
 * register only after the allowlist has been written.
 */
export async function matchNodesToMachines(machines: ListedMachine[], node: ListedMachine): Promise<boolean> {
  const used = await inspect(machines.filter(({ role }) => role === "control-plane" || role === "worker"));
  const awaited = used.map(({ name, cidrs }) => `${name}${cidrs.length > 0 ? " cidr" : ""}\n`).join("");
  const step = { kind: "repairNodes", deadline: 900, verbose: true } as const;
  const [listed] = await runOrThrow([node], { ...step, args: ["list"], input: () => ({ awaited }) });
  const nodes = factLines(listed)("node").map(([name, id, ...cidrs]) => ({
    name,
    cidrs,
    providerId: decodeURIComponent(id) || undefined,
  }));
  const corrected = correctedNodes(nodes, used);
  if (corrected.length > 0) {
    say(`recreating Nodes with a wrong pod CIDR or provider ID: ${joinNames(corrected)}`);
    const patches = corrected.map((each) => `${each.name} ${renderPatch(each)}\n`).join("");
    await runOrThrow([node], { ...step, args: ["recreate"], input: () => ({ patches }) });
  }
  // Recreating a Node has restarted its flannel pod.
  const stale = staleTunnels(listed, used).filter(({ name }) => !corrected.some((each) => each.name === name));
  if (stale.length > 0) {
    say(`restarting flannel on Nodes with a wrong tunnel endpoint: ${joinNames(stale)}`);
    await runOrThrow([node], { ...step, args: ["restart-flannel", ...stale.map(({ name }) => name)] });
  }
  const bridged = machines.filter((machine) => used.some(({ name, cidrs }) => name === machine.name && cidrs.length));
  await runOrThrow(bridged, { kind: "repairNodes", args: ["reroute"], deadline: 30 });
  return used.every((machine) => nodes.some(({ name }) => name === machine.name));
}

async function inspect(machines: ListedMachine[]): Promise<InspectedMachine[]> {
  const answers = await runStep(machines, { kind: "repairNodes", args: ["inspect"], deadline: 30 });
  for (const each of failures(machines, answers))
    say(`note: ${each}; when the machine is reachable, reboot it and run 'kubeadm-ha repair --rerun nodes --yes'`);
  return machines.flatMap(({ name }, i) => {
    const lines = factLines(answers[i].stdout);
    const spec = { name, cidrs: lines("cidr").flat(), providerId: lines("provider-id")[0]?.[0] };
    return answers[i].status === 0 ? [{ ...spec, tunnel: lines("tunnel").flat() }] : [];
  });
}

/**
 * Returns the Nodes to recreate, in order. A Node that has the CIDR of a different machine comes last and has no CIDR,
 * so that kube-controller-manager assigns a free CIDR.
 */
export function correctedNodes(nodes: NodeSpec[], machines: NodeSpec[]): NodeSpec[] {
  const usersOf = (cidr: string): NodeSpec[] => machines.filter(({ cidrs }) => cidrs.includes(cidr));
  const changed = nodes.flatMap((node) => {
    const machine = machines.find(({ name }) => name === node.name);
    // If two machines use one CIDR, the Nodes decide which of them is right.
    const own = machine?.cidrs.filter((cidr) => usersOf(cidr).length === 1) ?? [];
    const wanted = node.cidrs.map((cidr) => own.find((each) => each.includes(":") === cidr.includes(":")) ?? cidr);
    const isTaken = wanted.some((cidr) => usersOf(cidr).length === 1 && !own.includes(cidr));
    const cidrs = isTaken ? [] : wanted;
    const providerId = node.providerId && (machine?.providerId ?? node.providerId);
    return `${cidrs}` === `${node.cidrs}` && providerId === node.providerId ? [] : [{ ...node, cidrs, providerId }];
  });
  return changed.sort((a, b) => b.cidrs.length - a.cidrs.length);
}

/** Returns the machines whose Node does not publish their tunnel endpoint. `listed` is the output of "list". */
export function staleTunnels(listed: string, machines: InspectedMachine[]): InspectedMachine[] {
  // The MAC addresses are strings inside JSON values.
  const published = new Map(
    factLines(listed)("annotations").map(([name, ...values]) => [name, values.flatMap((value) => value.split('"'))]),
  );
  return machines.filter(({ name, tunnel }) => {
    const words = published.get(name);
    return words !== undefined && tunnel.some((word) => !words.includes(word));
  });
}

function renderPatch({ cidrs, providerId }: NodeSpec): string {
  return JSON.stringify({
    metadata: { uid: null, resourceVersion: null, creationTimestamp: null },
    spec: { podCIDR: cidrs[0] ?? null, podCIDRs: cidrs.length > 0 ? cidrs : null, providerID: providerId },
  });
}
