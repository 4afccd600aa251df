import { register } from "ts-node";
import { beforeAll, expect, test } from "vitest";
import { pageOf } from "../../../../cli/plan/page";
import { planOf } from "../../../../cli/plan/plan-of";
import { readPreview } from "../../../../cli/plan/preview";
import { markdown } from "../../../../cli/plan/render";
import { previewOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

let made: PlannedCreation[];
const name = "lab";

beforeAll(async () => {
  // The program loads its part on AWS by a `require` of its own, which knows nothing of vitest.
  register({ transpileOnly: true });
  made = await recordCreation(`Pulumi.${name}.yaml`);
});

/** A page about another version of Kubernetes, which reaches a control plane that an earlier run brought to REACHED. */
const versionPage = (before: string, after: string, reached = before) => {
  const { steps, ...digest } = JSON.parse(previewOf(made, { [`${name}-rollout-cp-1`]: "replace" }));
  const cluster = steps.find(({ urn }: PlannedCreation) => urn.includes(`:KubeadmCluster::${name}`));
  const inputs = (kubernetesVersion: string) => ({ inputs: { kubernetesVersion, podCidr: "10.0.0.0/8" } });
  Object.assign(cluster, { op: "update", oldState: inputs(before), newState: inputs(after) });
  const rollout = steps.find(({ urn }: PlannedCreation) => urn.endsWith("-rollout-cp-1"));
  rollout.oldState.inputs.triggers = ["words", "machine", {}, `Kubernetes ${reached}`];
  return markdown(pageOf(planOf(readPreview(JSON.stringify({ steps, ...digest })))));
};

test.each([
  ["1.36.3", "1.36.4", /Upgrade Kubernetes, one after the other: API server/, false],
  ["1.36.3", "1.37.2", /Upgrade Kubernetes, one after the other: drain/, true],
])("an upgrade from %s to %s is said in a word, and who is drained for it", (before, after, row, drains) => {
  const text = versionPage(before, after);
  expect(text).toContain(`Kubernetes: ${before} → ${after}.`);
  expect(text).toMatch(row);
  expect(text.includes("Drained: ")).toBe(drains);
  expect(text).not.toMatch(/Configured otherwise|The run will stop/);
});

test.each([
  ["1.36.3", "1.38.0", "one minor version of Kubernetes comes after the other"],
  ["1.37.2", "1.36.5", "an older version of Kubernetes is refused once a control plane works with the newer one"],
])("that machines refuse to go from %s to %s is said", (before, after, why) => {
  expect(versionPage(before, after)).toContain(`**The run will stop: ${why}.**`);
});

test("of an upgrade that has failed half-way, a plan knows by each machine what is left of it", () => {
  const rest = versionPage("1.37.2", "1.37.2", "1.36.5");
  expect(rest).toContain("Kubernetes: 1.36.5 → 1.37.2.");
  expect(rest).toContain("Drained: ");
  expect(versionPage("1.37.2", "1.36.5", "1.36.5")).not.toMatch(/The run will stop|Upgrade Kubernetes/);
});
