import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { guardsLearners } from "./guard/learners";
import { guardsQuorum } from "./guard/quorum";
import { Belongings } from "./interruptions/settled";

// Failures and operator mistakes during etcd membership changes. All tests share one cluster, and each group of tests
// leaves it healthy for the next.
const lab = new Lab("guard");
const belongings = new Belongings();

beforeAll(async () => {
  await lab.begin();
  await lab.up();
  await belongings.add(lab);
});
afterAll(() => lab.end());

describe("while an etcd learner is joining", () => guardsLearners(lab, belongings));
describe("while an etcd member is unhealthy", () => guardsQuorum(lab, belongings));

test("a preview replaces no machines after the lab's container script changes", async () => {
  const { stdout } = await lab.pulumi("stack", "export");
  const file = join(mkdtempSync(join(tmpdir(), "state-")), "state.json");
  writeFileSync(file, stdout.replaceAll(/(?<=container\.sh )\w{12}/g, "000000000000"));
  expect((await lab.pulumi("stack", "import", "--file", file)).status).toBe(0);
  const preview = await lab.pulumi("preview", "--json");
  expect(preview.status, preview.output).toBe(0);
  expect(Object.keys(JSON.parse(preview.stdout).changeSummary).sort()).toEqual(["same", "update"]);
});
