// Measures what a pod on a healthy node sees during a fault.

import type { ListedMachine } from "../../components/remote/inventory";
import type { Client } from "../lib/kubeconfig/client";
import { failures, runOrThrow, runStep } from "../lib/ssh/run-step";
import { once } from "./traffic";

/** One DNS query, or one connection to the `kubernetes` Service. */
export interface Probe {
  /** When it was sent, as Unix time in milliseconds. */
  sent: number;
  ok: boolean;
}

export interface PodView {
  node: string;
  /** Whether pods query the DNS server on their own node. */
  localDns: boolean;
  dns: Probe[];
  service: Probe[];
}

/** Milliseconds between probes, as in observe.sh. */
const interval = 200;

/** Failures that are at most this many milliseconds apart are one disruption. Only a share of its probes may fail. */
const quiet = 3_000;

/** The labels of the pod, as in observe.sh. */
const labels = { app: "kubeadm-ha-drill" };
const policies = "/apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies";

/** Allows the pod's probes, which a default-deny policy in kube-system would block. */
const policy = {
  metadata: { name: "kubeadm-ha-drill", labels },
  spec: { podSelector: { matchLabels: labels }, policyTypes: ["Egress"], egress: [{}] },
};

/**
 * Starts probes in a pod on `witness`, for at most `seconds`. Returns a function that stops them, and
 * that returns their results or the reason why the pod could not run.
 */
export async function observe(
  client: Client,
  witness: ListedMachine,
  seconds: number,
): Promise<() => Promise<PodView | string>> {
  const nodes = [witness];
  const path = "/api/v1/namespaces/kube-system/services?fieldSelector=metadata.name=kube-dns";
  const { items } = await once(client, { path });
  // The policy may exist after an interrupted drill. If it is needed but rejected, the start of the probes fails.
  await once(client, { method: "POST", path: policies, body: policy }).catch(() => {});
  const localDns = items[0]?.spec.trafficDistribution === "PreferSameNode";
  const step = { kind: "observeFromPod", deadline: 120 } as const;
  const [failure] = failures(nodes, await runStep(nodes, { ...step, args: ["start", `${seconds}`] }));
  return async () => {
    const [output] = await runOrThrow(nodes, { ...step, args: ["stop"] });
    // The API may still be down. A policy that stays selects no pod.
    await once(client, { method: "DELETE", path: `${policies}/${policy.metadata.name}` }).catch(() => {});
    return failure ?? { node: witness.name, localDns, ...parseProbes(output, Date.now()) };
  };
}

/** Parses what `observe.sh stop` printed at the time `now`. */
export function parseProbes(output: string, now: number): Pick<PodView, "dns" | "service"> {
  const of = (kind: string): Probe[] =>
    [...output.matchAll(new RegExp(`^${kind} (\\S+) (ok|failed)$`, "gm"))]
      .map(([, age, result]) => ({ sent: now - Math.round(Number(age) * 1_000), ok: result === "ok" }))
      .sort((a, b) => a.sent - b.sent);
  return { dns: of("dns"), service: of("service") };
}

/** The periods in which probes failed, as Unix times in milliseconds. */
export function disruptions(probes: Probe[]): [from: number, to: number][] {
  const periods: [number, number][] = [];
  for (const { sent } of probes.filter(({ ok }) => !ok)) {
    const last = periods.at(-1);
    if (last !== undefined && sent - last[1] <= quiet) last[1] = sent + interval;
    else periods.push([sent, sent + interval]);
  }
  return periods;
}
