import type { Lab } from "../../support/cluster/lab";
import { echoNamespace, echoPod } from "../cluster/echo";

const name = "application";
const selector = { matchLabels: { app: name } };
const [container] = echoPod().containers;

/** What a user runs: three replicas on as many machines, of which one may be away, behind a Service. */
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
                // Who asks for no processor gets what is left, which beside an API server that starts is nothing.
                resources: { requests: { cpu: "250m" } },
                // Who is told to end serves until nobody sends it anything more.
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

/** Guarantees the application, in the namespace of the echo servers. */
export async function deployApplication(lab: Lab): Promise<void> {
  await lab.kubectl(["apply", "-f", "-"], { input: JSON.stringify(manifest) });
  const rollout = ["-n", echoNamespace, "rollout", "status", `deployment/${name}`, "--timeout=90s"];
  await lab.kubectl(rollout, { deadline: 100 });
}

/** The longest time, in seconds, for which the Service answered nobody on a machine while something is done. */
export async function applicationAway(lab: Lab, machine: string, cause: () => Promise<unknown>): Promise<number> {
  const { spec } = await lab.get("service", name, "-n", echoNamespace);
  const marker = `/run/asking-${Date.now()}`;
  // Each on its own, so that one that waits holds up none.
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
