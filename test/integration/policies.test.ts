import { afterAll, beforeAll, expect, test } from "vitest";
import { staticConfig } from "../support/fixtures";
import { Plans } from "../support/pulumi/plans";

// Runs the policy pack in a real Pulumi preview, which connects to no machine. test/unit/policies/policies.test.ts
// covers the individual policies.

let plans: Plans;
beforeAll(async () => {
  plans = await Plans.begin();
});
afterAll(() => plans.end());

test("a preview fails and names only the policies that the cluster violates", async () => {
  const { status, output } = await plans.judged(staticConfig);
  expect(status).not.toBe(0);
  expect(output).toContain("[mandatory]  backups");
  expect(output).toMatch(/backups are not enabled.*`backup`/);
  expect(output).toContain("[mandatory]  spread-zones");
  expect(output).not.toMatch(/odd-voters|encrypted-secrets|supported-version|protected-authorities|closed-api/);
});

test("the pack's configuration sets the enforcement level and the options of each policy", async () => {
  const levels = { "spread-zones": "disabled", backups: "advisory", "odd-voters": { minimum: 5 } };
  const warned = await plans.judged(staticConfig, { ...levels, "odd-voters": "mandatory" });
  expect(warned.output).toContain("[advisory]  backups");
  expect(warned.status).toBe(0);
  const refused = await plans.judged(staticConfig, levels);
  expect(refused.output).toMatch(/3 control-plane nodes \(cp-1, cp-2, cp-3\).*at least 5/);
  expect(refused.status).not.toBe(0);
});
