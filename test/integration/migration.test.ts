import { describe, expect, onTestFinished, test } from "vitest";
import { FrozenStack } from "../support/releases/releases";

// Stacks of versions 0.1 and 0.2 store delete commands that remove a machine unconditionally. The current commands
// first check whether the machine is still configured. An update must replace the old commands without running them.

async function open(version: string, name: string): Promise<FrozenStack> {
  const stack = await FrozenStack.open(version, name);
  onTestFinished(() => stack.end());
  return stack;
}

const removals = (stack: FrozenStack) =>
  stack.machines.scripts.filter((script) => /leave|teardown|dissolve|pools/.test(script));
const refused = /this update would replace \S+, and its delete command from an earlier version/;

describe("a 0.2 stack", () => {
  test("refuses to replace a leave step until an update has stored the new delete command", async () => {
    const stack = await open("0.2", "stack");
    const replace = ["--replace=**-leave", "--replace=**-farewell"];
    await stack.pulumi("preview");
    await expect(stack.pulumi("preview", ...replace)).rejects.toThrow(refused);
    await expect(stack.up(...replace)).rejects.toThrow(refused);
    await stack.up();
    await stack.pulumi("preview", "--expect-no-changes");
    expect(await stack.up(...replace)).toContain("is still in the configuration");
    expect(removals(stack)).toEqual([]);
  });

  test("refuses to replace two control-plane nodes in its first update, but can replace one", async () => {
    const stack = await open("0.2", "stack");
    const [, second, third] = stack.config.machines.controlPlanes;
    second.instanceId = "reinstalled";
    third.instanceId = "reinstalled";
    await expect(stack.pulumi("preview")).rejects.toThrow(/machines\.controlPlanes: .*keeps 1 of the 3 /);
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
    expect(await stack.up()).toContain("lb-1 is still in the configuration");
    expect(removals(stack)).toEqual([]);
    await stack.pulumi("preview", "--expect-no-changes");
  });
});
