import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { trafficDuring } from "../../support/cluster/traffic";
import { pause } from "../../support/process";
import { deployment, yaml } from "../addons/manifests";

/** Deploys two pods with a disruption budget. */
export async function deployWorkload(lab: Lab) {
  await lab.kubectl(["apply", "-f", "-"], { input: yaml(deployment()) });
  await lab.kubectl(["scale", "deployment/web", "--replicas=2"]);
  await lab.kubectl(["create", "poddisruptionbudget", "web", "--selector=app=web", "--min-available=1"]);
  await lab.kubectl(["rollout", "status", "deployment/web"], { deadline: 120 });
}

/** Asserts that `cause` loses no write, fails no request twice, and always leaves a pod of the workload ready. */
export async function expectServiceDuring(lab: Lab, cause: () => Promise<unknown>) {
  const readyPods = new Set<number>();
  let over = false;
  const read = () => lab.get("deployment/web");
  const observe = async () => {
    // Like the other requests, this one may fail once.
    for (; !over; await pause(4000)) readyPods.add((await read().catch(read)).status.readyReplicas ?? 0);
  };
  const run = () =>
    cause().finally(() => {
      over = true;
    });
  const traffic = await trafficDuring(lab, () => Promise.all([run(), observe()]), { again: true });
  expect(traffic).toMatchObject({ lost: [], failed: [] });
  expect(readyPods).not.toContain(0);
}
