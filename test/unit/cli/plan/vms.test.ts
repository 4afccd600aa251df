import { expect, test } from "vitest";
import { readPreview } from "../../../../cli/lib/preview/preview";
import { buildPlan } from "../../../../cli/plan/build-plan";
import { digestOf } from "../../../support/pulumi/previews";
import { readFixture } from "../../../support/releases/releases";

/** Plans an update of one resource, for which the provider reports the changed inputs `diff`. */
function plan(fixture: string, suffix: string, diff: string[], edit = (_resources) => {}) {
  const { resources } = readFixture("0.5", fixture).state.deployment;
  edit(resources);
  const steps = resources.map((state) => ({
    ...{ op: "same", urn: state.urn, oldState: state, newState: state },
    ...(state.urn.endsWith(suffix) && { op: "update", detailedDiff: Object.fromEntries(diff.map((key) => [key, {}])) }),
  }));
  return buildPlan(readPreview(digestOf(steps))).clusters[0];
}

const listLabels = (resources) => {
  resources.find(({ urn }) => urn.endsWith("Machine::control-cp-1")).inputs.updateOn = ["labels"];
};

test.each([
  ["vms", ["labels.team"], "stays", []],
  ["vms", ["labels.team", "size"], "unknown", []],
  ["vms", [], "unknown", []],
  ["aws", ['tags["team"]'], "stays", []],
  ["aws", ["userData"], "unknown", []],
  ["aws", ["instanceType"], "stays", ["cp-1"]],
])("an update of a VM in the stack %s that changes %j: the API %s", (fixture, diff, state, drained) => {
  const found =
    fixture === "aws" ? plan("aws", ":Instance::aws-cp-1", diff) : plan("vms", "Vm::cp-1", diff, listLabels);
  expect(found).toMatchObject({ api: { state }, drained });
});

test("the effect is unknown if the user's own resource is updated, and a machine depends on it", () => {
  const depend = (resources) => {
    const [image, removal] = ["Image::image", "::prod-cp-1-leave"].map((end) =>
      resources.find(({ urn }) => urn.endsWith(end)),
    );
    removal.dependencies.push(image.urn);
  };
  expect(plan("vms", "Image::image", ["url"], depend)).toMatchObject({
    api: { state: "unknown" },
    unknown: ["fake:index:Image image"],
  });
});
