import { expect, test } from "vitest";
import { requireCluster } from "../../../../cli/lib/stack/stack";
import { StackState } from "../../../../cli/lib/stack-state";
import { outdated, reapply } from "../../../../cli/restore/reapply";
import { fakeStack } from "../../../support/cli-on-state";
import { readFixture } from "../../../support/releases/releases";

const addon = (name) => ({ addon: name, after: { inputs: { triggers: [`${name}-2`, "1"] } } });
const steps = [{ ...addon("flannel"), addon: undefined }, ...["same", "older", "unrecorded", "absent"].map(addon)];
const restored = "addon same same-2\naddon older older-1\naddon unrecorded \naddon removed removed-1\n";

test("only the add-ons whose version differs in the backup are applied again", () => {
  expect(outdated(steps, `${restored}flannel flannel-2\n`)).toEqual(steps.slice(2));
});

test.each([
  ["has a different revision", "flannel flannel-1\n"],
  ["has no recorded revision", "flannel \n"],
  ["is missing", ""],
])("flannel is applied again if it %s in the backup", (_, line) => {
  expect(outdated(steps, `${restored}${line}`)).toContain(steps[0]);
});

const { state } = readFixture("0.4", "stack");
const { machines } = requireCluster(new StackState(state));
const listed = machines
  .filter(({ role }) => role !== "load-balancer")
  .map(({ name, address }) => `listed ${name} ${address}\n`)
  .join("");

const flannel = state.deployment.resources.find(({ urn }) => urn.endsWith("-flannel"));
const current = { objects: listed, "list-addons": `flannel ${flannel.inputs.triggers[0]}\n` };

async function restore(answers: Record<string, string>, pending = false) {
  const stack = fakeStack(state, { ...current, ...answers }, pending);
  await reapply(machines[0], { stack: "prod" });
  return stack;
}

test("if the API was down, the membership and the configuration are applied again", async () => {
  const stack = await restore({});
  expect(stack.tainted()).toEqual(
    ["admission-admit", "dns-place", "rollout-cp-1", "rollout-secrets", "roster-settle"].map((name) => `test-${name}`),
  );
  expect(stack.actions()).toContain("republish");
  expect(stack.updated()).toBe(true);
});

test("if the API was down, a Node gets the provider ID of its machine", async () => {
  const stack = await restore({ inspect: "provider-id new\n", list: "node cp-2 old 10.244.1.0/24\n" });
  // The other Nodes have not registered, so the comparison is repeated after the update.
  expect(stack.actions().filter((action) => action === "recreate")).toHaveLength(2);
});

test.each([
  ["nothing", listed, []],
  ["the allowlist", listed.replace("cp-3", "cp-0"), ["test-admission-admit", "test-roster-settle"]],
  ["the key of a Secret", `${listed}old-key\n`, ["test-rollout-secrets"]],
])("if the Nodes were saved and %s differs, no other step is repeated", async (_, objects, expected) => {
  const stack = await restore({ recalled: "recalled\n", objects });
  expect([stack.tainted(), stack.updated()]).toEqual([expected, expected.length > 0]);
});

test("pending changes are not applied, and the remaining commands are printed", async () => {
  const stack = await restore({}, true);
  expect(stack.updated()).toBe(false);
  expect(stack.printed()).toContain("kubeadm-ha repair --rerun nodes --yes --stack prod\n");
  expect(stack.printed()).toContain("kubeadm-ha repair --rerun settings cp-1 --yes --stack prod\n");
});

test("after a restore without a lost machine, the steps are left to its replacement", async () => {
  const stack = fakeStack(state, current, true);
  await reapply(machines[0], { stack: "prod" }, ["cp-3"]);
  expect(stack.tainted()).toContain("test-roster-settle");
  expect(stack.printed()).toContain("errors about cp-3 are expected");
  expect(stack.printed()).not.toContain("repair --rerun");
});
