import { expect, test } from "vitest";
import { findPlanFlag } from "../../../../components/remote/update-plans";

test.each([
  [["up", "--plan", "plan.json"], "--plan"],
  [["-C", "infra", "update", "--plan=plan.json"], "--plan"],
  [["up", "--yes", "--strict"], "--strict"],
  [["up", "--strict=false", "--plan="], undefined],
  [["up", "--plan", ""], undefined],
  [["up", "--message", "without --plan"], undefined],
  [["preview", "--save-plan", "plan.json"], undefined],
])("the plan flag of pulumi %j is %s", (args, flag) => {
  expect(findPlanFlag(args)).toBe(flag);
});
