import type { Lab } from "../../support/cluster/lab";
import { echoNamespace, echoPod } from "../cluster/echo";

const name = "application";
const selector = { matchLabels: { app: name } };
const [container] = echoPod().containers;

/** A typical user workload: a Service with three replicas on three nodes. One replica may be unavailable at a time. */
const manifest = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name, namespace: echoNamespace },
      spec: {
        replicas: 3,
        selector,
        template: {
          metadata: { labels: selector.matchLabels },
          spec: {
            ...echoPod(),
            containers: [
              {
                ...container,
                // Without a CPU request, the pod gets no CPU time while an API server starts on the same node.
                resources: { requests: { cpu: "250m" } },
                // A terminating pod keeps serving until it has been removed from the Service's endpoints.
                lifecycle: { preStop: { sleep: { seconds: 5 } } },
              },
            ],
            tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }],
            topologySpreadConstraints: [
              {
                maxSkew: 1,
                topologyKey: "kubernetes.io/hostname",
                whenUnsatisfiable: "ScheduleAnyway",
                labelSelector: selector,
              },
            ],
          },
        },
      },
    },
    {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name, namespace: echoNamespace },
      spec: { minAvailable: 2, selector },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, namespace: echoNamespace },
      spec: { selector: selector.matchLabels, ports: [{ port: 8080 }] },
    },
  ],
};

/** Deploys the application in the namespace of the echo servers, and waits for its rollout. */
export async function deployApplication(lab: Lab): Promise<void> {
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(manifest) });
  const rollout = ["-n", echoNamespace, "rollout", "status", `deployment/${name}`, "--timeout=90s"];
  await lab.kubectl(rollout, { deadline: 100 });
}

/** Probes the Service from a machine while `cause` runs. Returns the longest time without a response, in seconds. */
export async function applicationAway(lab: Lab, machine: string, cause: () => Promise<unknown>): Promise<number> {
  const { spec } = await lab.get("service", name, "-n", echoNamespace);
  const marker = `/run/asking-${Date.now()}`;
  // Each probe runs in the background, so that a hanging probe does not delay the next.
  const asking = lab.on(
    machine,
    `touch ${marker}
    while [ -e ${marker} ]; do
      { timeout 5 bash -c 'read -r -n 1 </dev/tcp/${spec.clusterIP}/8080' 2>/dev/null && date +%s%3N; } &
      sleep 0.1
    done
    wait`,
    { deadline: 3_600 },
  );
  try {
    await cause();
  } finally {
    await lab.on(machine, `rm -f ${marker}`);
  }
  const answers = (await asking).trim().split("\n").map(Number);
  const gaps = answers.sort((a, b) => a - b).map((time, i) => time - (answers[i - 1] ?? time));
  return Math.max(...gaps) / 1_000;
}
