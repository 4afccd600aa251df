import { afterAll, beforeAll, expect, test } from "vitest";
import { staticConfig } from "../support/fixtures";
import { Plans } from "../support/pulumi/plans";

// The engine asks the pack of policies of a preview; no machine is asked. test/unit/policies/policies.test.ts has what they say.

let plans: Plans;
beforeAll(async () => {
  plans = await Plans.begin();
});
afterAll(() => plans.end());

test("a preview fails by what a cluster breaks, and names it", async () => {
  const { status, output } = await plans.judged(staticConfig);
  expect(status).not.toBe(0);
  expect(output).toContain("[mandatory]  backups");
  expect(output).toContain("there are no backups of etcd; expected: `backup`, {} at least");
  expect(output).toContain("[mandatory]  spread-zones");
  expect(output).not.toMatch(/odd-voters|encrypted-secrets|supported-version|protected-authorities|closed-api/);
});

test("a team says which count, and how", async () => {
  const levels = { "spread-zones": "disabled", backups: "advisory", "odd-voters": { minimum: 5 } };
  const warned = await plans.judged(staticConfig, { ...levels, "odd-voters": "mandatory" });
  expect(warned.output).toContain("[advisory]  backups");
  expect(warned.status).toBe(0);
  const refused = await plans.judged(staticConfig, levels);
  expect(refused.output).toContain("there are 3 control planes (cp-1, cp-2, cp-3); expected: an odd number, 5 or more");
  expect(refused.status).not.toBe(0);
});
