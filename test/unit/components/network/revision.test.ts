import { expect, test } from "vitest";
import { staticConfig } from "../../../support/fixtures";
import { recordGraph } from "../../../support/pulumi/graph";

test("flannel's DaemonSet records the step's first trigger, which a restore compares with the state", async () => {
  const graph = await recordGraph({ config: staticConfig });
  const { stdin, triggers } = graph.find(({ name }) => name.endsWith("-flannel")).clear;
  // The indentation excludes the pod template, in which a new annotation would restart the pods.
  expect(stdin).toMatch(new RegExp(`kind: DaemonSet\\n[^]*\\n {4}kubeadm-ha/revision: "?${triggers[0]}"?\\n`));
});
