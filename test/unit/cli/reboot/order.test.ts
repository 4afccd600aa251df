import { expect, test } from "vitest";
import { rebootOrder, select } from "../../../../cli/reboot/order";
import { rebootMachines } from "../../../../cli/reboot/reboot";
import { fakeStack } from "../../../support/cli-on-state";
import { readFixture } from "../../../support/releases/releases";

const roles = { w: "worker", cp: "control-plane", lb: "load-balancer", etcd: "etcd" };
const machinesWith = (states = {}) =>
  "w-1 w-2 w-3 cp-1 cp-2 cp-3 lb-1 lb-2 etcd-1"
    .split(" ")
    .map((name) => ({ name, role: roles[name.split("-")[0]], states: states[name] ?? [] }));
const names = (machines) => machines.map(({ name }) => name).join("+");
const cluster = { machines: machinesWith(), pools: { gpu: ["w-2", "w-3"] } };

test("only workers reboot in batches; an interrupted machine is first and the virtual IP's holder is last", () => {
  const order = rebootOrder(machinesWith({ "cp-3": ["started"], "lb-1": ["holder"] }), 2);
  expect(order.map(names).join(" ")).toBe("cp-3 etcd-1 cp-1 cp-2 lb-2 lb-1 w-1+w-2 w-3");
});

test.each([
  [{}, "1. w-1, w-2\n2. x-1\n"],
  [{ batch: "1" }, "1. w-1\n2. w-2\n3. x-1\n"],
])("with upgrade.maxUnavailable: 2 and the flags %j, workers reboot as %j", async (flags, order) => {
  const { state } = readFixture("0.5", "vms");
  state.deployment.resources.find(({ urn }) => urn.endsWith("Cluster::prod")).inputs.upgrade = { maxUnavailable: 2 };
  const stack = fakeStack(state, {});
  await rebootMachines({ role: "worker", timeout: "600", ...flags }, []);
  expect(stack.printed()).toContain(order);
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
