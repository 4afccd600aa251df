import { expect, test } from "vitest";
import { findProblems } from "../../../../../cli/lib/health/checks";
import { unit, whole } from "../../../../support/healthy-cluster";

const servers = ["cp-1 10.0.0.11:6443", "cp-2 10.0.0.12:6443", "cp-3 10.0.0.13:6443"];

function problemsWith(worker = {}, proxy = {}) {
  const facts = { ...whole(), nodeLocal: true };
  facts.listed = facts.listed.filter(({ role }) => role !== "load-balancer");
  for (const name of ["lb-1", "lb-2"]) delete facts.machines[name];
  for (const [name, machine] of Object.entries(facts.machines)) {
    Object.assign(machine, { proxyServers: servers }, name === "worker-1" && worker);
    machine.units.push(unit("kubeadm-ha-api-proxy", name === "worker-1" ? proxy : {}));
  }
  return findProblems(facts);
}

test("current lists are no problem, in any order", () => {
  expect(problemsWith({ proxyServers: [...servers].reverse() })).toEqual([]);
});

test.each([
  ["an old address under the same name", ["cp-1 10.0.0.99:6443", ...servers.slice(1)]],
  ["a removed node", [...servers, "cp-4 10.0.0.14:6443"]],
  ["no list", []],
])("names %s", (_, proxyServers) => {
  expect(problemsWith({ proxyServers })).toMatchObject([
    { on: "worker-1", kind: "load-balancer-misconfigured", found: expect.stringContaining("outdated") },
  ]);
});

test("names a stopped proxy", () => {
  expect(problemsWith({}, { active: "inactive" })).toMatchObject([
    { on: "worker-1", kind: "load-balancer-down", found: "kubeadm-ha-api-proxy is stopped" },
  ]);
});

test("names a ready API server that the node cannot reach", () => {
  expect(problemsWith({ backends: [{ name: "cp-2", status: "DOWN", check: "L4TOUT" }] })).toMatchObject([
    { on: "worker-1", kind: "backend-down" },
  ]);
});
