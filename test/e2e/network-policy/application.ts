// A database on cp-1 that only `web` may reach, in a cluster with a default-deny policy in every namespace.

import type { Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";
import { workload, yaml } from "../addons/manifests";
import { echoPod } from "../cluster/echo";

const namespace = "shop";
export const inShop = `--namespace=${namespace}`;

/** The spec of an echo server that also runs `script`. */
function pod(script: string, node?: string) {
  const spec = echoPod(["IPv4", "IPv6"]);
  const [container] = spec.containers;
  container.command[2] = `{ ${script}; } & ${container.command[2]}`;
  const nodeSelector = node && { "kubernetes.io/hostname": node };
  return { ...spec, nodeSelector, terminationGracePeriodSeconds: 0 };
}

/** Logs for how long after its start the pod could open a connection that its policy denies. */
const measureGap = `start=\${EPOCHREALTIME/./}; last=$start
  while timeout 1 bash -c ': </dev/tcp/$KUBERNETES_SERVICE_HOST/443' 2>/dev/null; do last=\${EPOCHREALTIME/./}; sleep 0.05; done
  echo "protected after $(((last - start) / 1000)) ms"`;

/** Opens a new connection five times a second, and keeps one session open. Logs each failure of either. */
const useDatabase = `until cat </dev/tcp/$DB_SERVICE_HOST/8080; do sleep 0.2; done >/dev/null 2>&1
  { while echo query >&3 && read -rt 20 <&3; do sleep 0.2; done 3<>/dev/tcp/$DB_SERVICE_HOST/9090; echo "session lost"; } &
  echo connected
  while sleep 0.2; do cat </dev/tcp/db/8080 >/dev/null || echo "connection failed"; done`;

export const policy = (name: string, spec: object, within = namespace) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name, namespace: within },
  spec,
});
export const only = (...values: string[]) => ({ matchExpressions: [{ key: "app", operator: "In", values }] });
export const apply = (lab: Lab, ...objects: object[]) => lab.kubectl(["apply", "-f", "-"], { input: yaml(...objects) });

/** The workloads are DaemonSets, so their pods start as early as possible after a reboot. */
export async function deployApplication(lab: Lab): Promise<void> {
  const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
  const ports = [8080, 9090].map((port) => ({ name: `p${port}`, port }));
  const daemonSet = (name: string, spec: object) => workload("DaemonSet", { name, namespace }, spec);
  await apply(
    lab,
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "db", namespace },
      spec: { selector: { app: "db" }, ports, ipFamilyPolicy: "RequireDualStack" },
    },
    ...[namespace, "default", "kube-system", "kube-flannel"].map((within) =>
      policy("default-deny", { podSelector: {}, policyTypes: ["Ingress", "Egress"] }, within),
    ),
    policy("clients", { podSelector: only("web", "other"), ingress: [{}], egress: [{}] }),
    policy("db", { podSelector: only("db"), ingress: [{ from: [{ podSelector: only("web") }] }] }),
    daemonSet("db", pod(`socat TCP-LISTEN:9090,fork,reuseaddr PIPE & ${measureGap}`, "cp-1")),
    daemonSet("other", pod("true")),
  );
  await awaitPods(lab, "db");
  await apply(lab, daemonSet("web", pod(useDatabase)));
  await awaitPods(lab, "web", "other");
}

export async function awaitPods(lab: Lab, ...apps: string[]): Promise<void> {
  for (const app of apps)
    await lab.kubectl([inShop, "rollout", "status", `daemonset/${app}`, "--timeout=120s"], { deadline: 130 });
}

export async function findPod(lab: Lab, app: string, node: string) {
  const { items } = await lab.get("pods", inShop, `--selector=app=${app}`, `--field-selector=spec.nodeName=${node}`);
  return { name: items[0].metadata.name, addresses: items[0].status.podIPs.map(({ ip }) => ip) };
}

/** Returns the outcomes of the connections from a pod to these addresses, without duplicates. */
export async function connect(lab: Lab, app: string, node: string, addresses: string[]): Promise<string> {
  const script =
    "for to; do timeout 5 bash -c ': </dev/tcp/$0/8080' $to 2>/dev/null && echo allowed || echo denied; done";
  const { name } = await findPod(lab, app, node);
  const outcomes = await lab.kubectl([inShop, "exec", name, "--", "bash", "-c", script, "-", ...addresses]);
  return [...new Set(outcomes.trim().split("\n"))].join(" and ");
}

/** Tries each path in both IP families. */
export async function tryConnections(lab: Lab): Promise<Record<string, string>> {
  const { addresses } = await findPod(lab, "db", "cp-1");
  const { clusterIPs } = (await lab.get("service", "db", inShop)).spec;
  const outcomes: Record<string, string> = {};
  for (const node of ["cp-1", "cp-2"]) {
    for (const app of ["web", "other"]) {
      outcomes[`${app} on ${node} to db`] = await connect(lab, app, node, addresses);
      outcomes[`${app} on ${node} to the Service db`] = await connect(lab, app, node, clusterIPs);
    }
    outcomes[`db to web on ${node}`] = await connect(lab, "db", "cp-1", (await findPod(lab, "web", node)).addresses);
  }
  return outcomes;
}

/** Starts a pod that may open no connection. */
export async function startIsolatedPod(lab: Lab, name: string, node: string): Promise<void> {
  await apply(lab, {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: name } },
    spec: pod(measureGap, node),
  });
  await lab.kubectl([inShop, "wait", `pod/${name}`, "--for=condition=Ready", "--timeout=50s"]);
}

/** Waits until the pod's policy applies, and returns the milliseconds for which it did not. */
export function readGap(lab: Lab, pod: string): Promise<number> {
  return poll(`the policy of ${pod} to apply`, 60, async () =>
    Number(/protected after (\d+) ms/.exec(await lab.kubectl([inShop, "logs", pod]))[1]),
  );
}
