import { expect, test } from "vitest";
import { rebootOrder, select } from "../../../../cli/reboot/order";

const roles = { w: "worker", cp: "control-plane", lb: "load-balancer", etcd: "etcd" };
const machinesWith = (states = {}) =>
  "w-1 w-2 w-3 cp-1 cp-2 cp-3 lb-1 lb-2 etcd-1"
    .split(" ")
    .map((name) => ({ name, role: roles[name.split("-")[0]], states: states[name] ?? [] }));
const names = (machines) => machines.map(({ name }) => name).join("+");
const cluster = { machines: machinesWith(), pools: { gpu: ["w-2", "w-3"] } };

test("only workers reboot in batches; an interrupted machine is first and the virtual IP's holder is last", () => {
  const order = rebootOrder(machinesWith({ "cp-3": ["started"], "lb-1": ["holder"] }), 2);
  expect(order.map(names).join(" ")).toBe("etcd-1 cp-3 cp-1 cp-2 lb-2 lb-1 w-1+w-2 w-3");
});

test("selects the machines that match all criteria", () => {
  expect(names(select(cluster, [], { role: "load-balancer" }))).toBe("lb-1+lb-2");
  expect(names(select(cluster, ["w-1", "w-2"], { pool: "gpu" }))).toBe("w-2");
});

test.each([
  [["cp-9"], {}, /"cp-9".*cp-1/],
  [[], { pool: "constructor" }, /--pool "constructor".*gpu/],
])("refuses the unknown selection %j %j", (named, criteria, message) => {
  expect(() => select(cluster, named, criteria)).toThrow(message);
});
