import { afterAll, beforeAll, expect, test } from "vitest";
import { Lab } from "../support/cluster/lab";
import { removals } from "./interruptions/changes";
import { interrupted, shows } from "./interruptions/interrupt";
import { resumesEach } from "./interruptions/run";
import { Belongings } from "./interruptions/settled";

// Faults while a worker joins, while nodes are removed, and during a destroy.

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

test("a cluster goes with all of its machines, also with a dead one, and one that such a run left off the list", async () => {
  const [, ...stay] = lab.configured.controlPlanes;
  await lab.kill(stay[0].name);
  lab.configure({ machines: { controlPlanes: [...stay, lab.another("cp-6", 16)] } });
  await interrupted(lab, [], shows(/cp-6-join creating/), (up) => up.crash());
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
});
