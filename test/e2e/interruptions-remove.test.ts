import { afterAll, beforeAll, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { removals } from "./interruptions/changes";
import { interrupted, shows } from "./interruptions/interrupt";
import { resumesEach } from "./interruptions/run";
import { Belongings } from "./interruptions/settled";

// Injects faults while a worker joins, while nodes are removed, and before a destroy.

const lab = new Lab("interruptions-remove");
const belongings = new Belongings();

beforeAll(async () => {
  await lab.begin();
  const [first, second] = lab.configured.controlPlanes;
  lab.configure({ machines: { controlPlanes: [first, second, lab.another("cp-4", 14)] } });
  await lab.up();
  await belongings.add(lab);
});
afterAll(() => lab.end());

resumesEach(lab, removals, belongings);

test("destroy succeeds with a dead machine and a node that an interrupted run did not remove", async () => {
  const [, ...stay] = lab.configured.controlPlanes;
  await lab.kill(stay[0].name);
  lab.configure({ machines: { controlPlanes: [...stay, lab.another("cp-6", 16)] } });
  await interrupted(lab, [], shows(/cp-6-join creating/), (up) => up.crash());
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
});
