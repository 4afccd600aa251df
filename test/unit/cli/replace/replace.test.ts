import { afterEach, describe, expect, test, vi } from "vitest";
import * as previews from "../../../../cli/lib/preview/run-preview";
import * as states from "../../../../cli/lib/stack-state";
import { findFault, judgeMachines, listFaults } from "../../../../cli/replace/health";
import { previewReplacement } from "../../../../cli/replace/updates";

test.each([
  [{}, undefined, false],
  [{ node: "cordoned" }, undefined, false],
  [{ reachable: false }, "SSH fails", false],
  [{ reachable: false, node: undefined }, "SSH fails", false],
  [{ reachable: false, node: "not ready" }, "SSH fails", true],
  [{ node: undefined }, "Node: unknown", false],
  [{ etcd: "learner" }, "etcd: learner", false],
  [{ apiServer: "not ready" }, "API server: not ready", false],
  [{ finding: "keepalived is stopped" }, "keepalived is stopped", false],
])("a control-plane node with %j has the fault %s, and counts as down: %s", (change, fault, down) => {
  const machine = { name: "cp-1", role: "control-plane", reachable: true, node: "ready", etcd: "leader", ...change };
  expect([findFault(machine), judge([machine])[0].isDown]).toEqual([fault, down]);
});

const judge = (machines, more = {}) => judgeMachines({ machines, findings: [], endpoint: { ready: true }, ...more });

test.each([
  ["load-balancer", [false, false], {}, []],
  ["load-balancer", [false, true], {}, ["0"]],
  ["load-balancer", [false, false], { endpoint: { ready: false } }, ["0", "1"]],
  ["etcd", [false, true, true], { etcd: { healthy: 2, quorum: 2 } }, ["0"]],
  ["etcd", [false, true, true], { etcd: { healthy: 1, quorum: 2 } }, []],
  ["etcd", [false, false, false], {}, []],
])("%s machines with the logins %j count as down only if they are not needed: %j", (role, logins, more, down) => {
  const machines = judge(
    logins.map((reachable, i) => ({ name: `${i}`, role, reachable })),
    more,
  );
  expect(machines.filter(({ isDown }) => isDown).map(({ name }) => name)).toEqual(down);
});

test("a named node that is Ready, but cannot be drained over SSH, delays its own replacement", () => {
  const faultsOf = (node) => listFaults(judge([{ name: "w", role: "worker", reachable: false, node }]), ["w"]);
  expect([faultsOf("ready"), faultsOf("not ready")]).toEqual([["w (SSH fails)"], []]);
});

describe("the preview of a replacement", () => {
  afterEach(() => vi.restoreAllMocks());
  const stack = "urn:pulumi:renamed::site";
  const vm = { name: "cp-1", urn: `${stack}::kubeadm-ha:index:VirtualMachine::vms-cp-1` };
  const record = { id: "1", number: 1, revision: "", firstKey: "", keepsFirstKey: false, resources: ["a:b:Vm::cp-1"] };
  const stored = {
    urn: `${stack}::kubeadm-ha:index:VirtualMachine$kubeadm-ha:index:StateRecord::vms-cp-1-vm-record`,
    parent: vm.urn,
    outputs: { record },
  };
  const run = (op, resources = [stored]) => {
    vi.spyOn(states, "readStackState").mockResolvedValue(new states.StackState({ deployment: { resources } }));
    vi.spyOn(previews, "runPreview").mockResolvedValue({
      resources: [{ op, urn: `${stack}::pulumi:providers:kubernetes::k8s` }],
    });
    return previewReplacement([vm]);
  };

  test("uses the stack's current name", () =>
    expect(run("update")).resolves.toMatchObject({ flags: ["--replace", `${stack}::a:b:Vm::cp-1`] }));
  test("refuses to replace a provider", () =>
    expect(run("replace")).rejects.toThrow(/kubernetes k8s .* clusterIdentifier/));
  test("needs the record of the VM", () => expect(run("same", [])).rejects.toThrow("first run 'pulumi up'"));
});
