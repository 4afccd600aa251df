import { expect, test } from "vitest";
import { planBatches } from "../../../../components/machine-spec/order";

const roles = { w: "worker", l: "load-balancer", c: "control-plane", e: "etcd" };

function plan(names: string, maxUnavailable?: number, ranks = {}) {
  const machines = names.split(" ").map((name) => ({ name, role: roles[name[0]] }));
  const batches = planBatches(machines, maxUnavailable, ({ name }) => ranks[name] ?? "normal");
  return batches.map((batch) => batch.map(({ name }) => name).join("+")).join(" ");
}

test.each([
  [{}, "e1 e2 c1 c2 l1 l2 w1+w2 w3"],
  [{ w3: "down", c2: "down" }, "w3+c2 e1 e2 c1 l1 l2 w1+w2"],
  [{ w3: "unfinished", c2: "unfinished", l2: "down" }, "l2 c2 w3 e1 e2 c1 l1 w1+w2"],
  [{ l1: "last" }, "e1 e2 c1 c2 l2 l1 w1+w2 w3"],
])("machines with the ranks %j", (ranks, order) => {
  expect(plan("w1 w2 w3 l1 l2 c1 c2 e1 e2", 2, ranks)).toBe(order);
});

test.each([
  [9, "w0"],
  [29, "w0+w1"],
])("by default, the first batch of %i workers is %s", (length, first) => {
  const workers = Array.from({ length }, (_, i) => `w${i}`).join(" ");
  expect(plan(`c1 ${workers}`).split(" ")[1]).toBe(first);
});
