import { beforeAll, expect, test } from "vitest";
import { readPreview } from "../../../../cli/lib/preview/preview";
import { buildPlan } from "../../../../cli/plan/build-plan";
import { buildPage } from "../../../../cli/plan/page";
import { markdown } from "../../../../cli/plan/render";
import { previewOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

let creation: PlannedCreation[];
const name = "lab";

beforeAll(async () => {
  creation = await recordCreation(`Pulumi.${name}.yaml`);
});

/** Returns the `kubeadm-ha plan` output for a Kubernetes version change. `reached` is the version that cp-1 runs. */
const versionPage = (before: string, after: string, reached = before) => {
  const { steps, ...digest } = JSON.parse(previewOf(creation, { [`${name}-rollout-cp-1`]: "replace" }));
  const cluster = steps.find(({ urn }: PlannedCreation) => urn.includes(`:KubeadmCluster::${name}`));
  const inputs = (kubernetesVersion: string) => ({ inputs: { kubernetesVersion, podCidr: "10.0.0.0/8" } });
  Object.assign(cluster, { op: "update", oldState: inputs(before), newState: inputs(after) });
  const rollout = steps.find(({ urn }: PlannedCreation) => urn.endsWith("-rollout-cp-1"));
  rollout.oldState.inputs.triggers = ["words", "machine", {}, `Kubernetes ${reached}`];
  return markdown(buildPage(buildPlan(readPreview(JSON.stringify({ steps, ...digest })))));
};

test.each([
  ["1.36.3", "1.36.4", /Upgrade control-plane nodes.* without draining/, false],
  ["1.36.3", "1.37.2", /Upgrade control-plane nodes.*: drain the node/, true],
])("shows an upgrade from %s to %s, and drains only for a new minor version", (before, after, row, drains) => {
  const text = versionPage(before, after);
  expect(text).toContain(`Kubernetes: ${before} → ${after}.`);
  expect(text).toMatch(row);
  expect(text.includes("Nodes to drain: ")).toBe(drains);
  expect(text).not.toMatch(/Changed settings|will fail/);
});

test.each([
  ["1.36.3", "1.38.0", "one minor version at a time"],
  ["1.37.2", "1.36.5", "cannot be downgraded"],
])("predicts that a version change from %s to %s fails", (before, after, reason) => {
  expect(versionPage(before, after)).toMatch(new RegExp(`will fail: .*${reason}`));
});

test("uses each machine's recorded version to plan the rest of an interrupted upgrade", () => {
  const rest = versionPage("1.37.2", "1.37.2", "1.36.5");
  expect(rest).toContain("Kubernetes: 1.36.5 → 1.37.2.");
  expect(rest).toContain("Nodes to drain: ");
  expect(versionPage("1.37.2", "1.36.5", "1.36.5")).not.toMatch(/will fail|Upgrade /);
});

test("reports an upgrade to an untested version", () => {
  expect(versionPage("1.37.2", "1.38.0")).toContain("not been tested with Kubernetes 1.38.0");
  expect(versionPage("1.36.3", "1.37.2")).not.toContain("not been tested");
});
