import { expect } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";

/** Asserts that every member lists exactly `names` as voting members, and that all of them are healthy. */
export async function hasVoters(lab: Lab, names: string[]): Promise<void> {
  for (const machine of names) await knowsVoters(lab, machine, names);
  const health = await lab.etcd(names[0], "endpoint", "health", "--cluster");
  expect(health.map((member: Any) => member.health)).toEqual(names.map(() => true));
}

/** Asserts that the etcd member on `machine` lists exactly `names`, and that none of them is a learner. */
export async function knowsVoters(lab: Lab, machine: string, names: string[]): Promise<void> {
  const { members } = await lab.etcd(machine, "member", "list");
  expect(members.map(({ name, isLearner = false }: Any) => [name, isLearner]).sort(), machine).toEqual(
    [...names].sort().map((name) => [name, false]),
  );
}
