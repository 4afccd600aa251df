import { describe, expect, onTestFinished, test } from "vitest";
import { FrozenStack } from "../support/releases/releases";

// Stacks of versions 0.1 and 0.2 hold delete commands that remove a machine whenever they run. They must gain the
// check for intent without any of them running.

async function open(version: string, name: string): Promise<FrozenStack> {
  const stack = await FrozenStack.open(version, name);
  onTestFinished(() => stack.end());
  return stack;
}

const removals = (stack: FrozenStack) =>
  stack.machines.scripts.filter((script) => /leave|teardown|dissolve|pools/.test(script));
const refused = /this update would replace \S+, and its delete command from an earlier version/;

describe("a 0.2 stack", () => {
  test("refuses to replace a removal until one update has installed the check", async () => {
    const stack = await open("0.2", "stack");
    const replace = ["--replace=**-leave", "--replace=**-farewell"];
    await stack.pulumi("preview");
    await expect(stack.pulumi("preview", ...replace)).rejects.toThrow(refused);
    await expect(stack.up(...replace)).rejects.toThrow(refused);
    await stack.up();
    await stack.pulumi("preview", "--expect-no-changes");
    expect(await stack.up(...replace)).toContain("still listed");
    expect(removals(stack)).toEqual([]);
  });

  test("keeps its guards, and can still replace one machine in its first update", async () => {
    const stack = await open("0.2", "stack");
    const [, second, third] = stack.config.machines.controlPlanes;
    second.instanceId = "reinstalled";
    third.instanceId = "reinstalled";
    await expect(stack.pulumi("preview")).rejects.toThrow("machines.controlPlanes: 1 of the 3");
    second.instanceId = undefined;
    await stack.up();
    expect(removals(stack)).toEqual(["control-plane/leave.sh"]);
  });
});

describe("a 0.1 stack", () => {
  test("refuses to replace the step whose deletion removes every worker", async () => {
    const stack = await open("0.1", "stack");
    const replace = ["--replace=**-former", "--replace=**-workers-settle"];
    await stack.pulumi("preview");
    await expect(stack.pulumi("preview", ...replace)).rejects.toThrow("would remove every worker");
  });

  test("keeps its load balancers although their instance IDs lose the host key's comment", async () => {
    const stack = await open("0.1", "stack-key-comments");
    await stack.up();
    expect(await stack.up()).toContain("lb-1 is still listed");
    expect(removals(stack)).toEqual([]);
    await stack.pulumi("preview", "--expect-no-changes");
  });
});
