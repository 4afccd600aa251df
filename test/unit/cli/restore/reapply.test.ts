import { expect, test } from "vitest";
import { outdated } from "../../../../cli/restore/reapply";

const addon = (name) => ({ addon: name, after: { inputs: { triggers: [`${name}-2`, "1"] } } });
const steps = [{ key: "flannel" }, ...["same", "older", "unrecorded", "absent"].map(addon)];
const restored = "addon same same-2\naddon older older-1\naddon unrecorded \naddon removed removed-1\n";

test("only the add-ons whose version differs in the backup are applied again", () => {
  expect(outdated(steps, restored)).toEqual(steps.slice(2));
});

test("flannel is applied again if it has the endpoint of a different cluster", () => {
  expect(outdated(steps, `${restored}flannel-outdated\n`)).toContain(steps[0]);
});
