import { afterAll, beforeAll } from "vitest";
import { Lab } from "../support/cluster/lab";
import { creations } from "./interruptions/changes";
import { resumesEach } from "./interruptions/run";
import { Belongings } from "./interruptions/settled";

// Injects faults at the beginning, middle and end of cluster creation, a replacement, a rollout and a join.

const lab = new Lab("interruptions-create");

beforeAll(() => lab.begin());
afterAll(() => lab.end());

resumesEach(lab, creations, new Belongings());
