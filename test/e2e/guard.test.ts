import { afterAll, beforeAll, describe } from "vitest";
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
