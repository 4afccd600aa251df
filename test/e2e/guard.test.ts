import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { guardsLearners } from "./guard/learners";
import { guardsQuorum } from "./guard/quorum";
import { Belongings } from "./interruptions/settled";

// Whoever works against a change of etcd's members, by mistake or by failing: one cluster for all of it, and each part
// leaves it whole for the next.
const lab = new Lab("guard");
const belongings = new Belongings();

beforeAll(async () => {
  await lab.begin();
  await lab.up();
  await belongings.add(lab);
});
afterAll(() => lab.end());

describe("while a learner is in flight", () => guardsLearners(lab, belongings));
describe("while members cannot be counted on", () => guardsQuorum(lab, belongings));

test("a new version of the lab's container script does not look like new machines in a preview", async () => {
  const { stdout } = await lab.pulumi("stack", "export");
  const file = join(mkdtempSync(join(tmpdir(), "state-")), "state.json");
  writeFileSync(file, stdout.replaceAll(/(?<=container\.sh )\w{12}/g, "000000000000"));
  expect((await lab.pulumi("stack", "import", "--file", file)).status).toBe(0);
  const preview = await lab.pulumi("preview", "--json");
  expect(preview.status, preview.output).toBe(0);
  expect(Object.keys(JSON.parse(preview.stdout).changeSummary).sort()).toEqual(["same", "update"]);
});
