import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../support/place";
import { stackConfig } from "../../support/pulumi/aws";
import { recordGraph } from "../../support/pulumi/graph";

test("cluster.name gives a renamed AWS stack the resource names and tags of the old stack", async () => {
  const config = stackConfig(join(root, "stacks/Pulumi.aws.example.yaml"));
  const resources = async (stack: string, name?: string) => {
    const cluster = { ...(config.cluster as object), name };
    const all = await recordGraph({ config: { ...config, cluster }, stack, preview: true });
    return all.map(({ type, name, inputs }) => `${type} ${name} ${JSON.stringify(inputs.tags)}`).sort();
  };
  const before = await resources("test");
  expect(before.join()).toContain("kubernetes.io/cluster/test");
  expect(await resources("production", "test")).toEqual(before);
});
