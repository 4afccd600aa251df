import { expect, test } from "vitest";
import { newAuthority } from "../../../support/authority";
import { runningMachine, runOn, state } from "../../../support/shell/running-node";

test("a node reports once that it has reapplied the saved Nodes", () => {
  const machine = runningMachine("control-plane");
  const recalled = () => runOn(machine, "cli/restore/compare.sh recalled").stdout;
  machine.write(`${state}/restored`, "");
  machine.write(`${state}/restore/nodes.yaml`, "");
  expect(recalled()).toBe("");
  const { status, stderr } = machine.run(["cli/restore/node-state"], "RESTORE=$STATE/restore; node_state_restore");
  expect(status, stderr).toBe(0);
  expect([recalled(), recalled()]).toEqual(["recalled\n", ""]);
});

test.each([
  ["a finished rotation", 1, "2999", true],
  ["an earlier rotation", 2, "2001", true],
  ["the current rotation", 2, "2999", false],
])("the record of %s", async (_, count, year, isDeleted) => {
  const kubectl = `[[ $* != *creationTimestamp* ]] || echo ${year}-01-01T00:00:00Z`;
  const machine = runningMachine("control-plane", { kubectl });
  machine.write("/etc/kubernetes/pki/ca.crt", (await newAuthority()).certificate.repeat(count));
  const { status, stderr } = runOn(machine, "cli/restore/compare.sh objects");
  expect(status, stderr).toBe(0);
  expect(machine.read("calls").includes("delete configmap kubeadm-ha-key-sets")).toBe(isDeleted);
});

test.each([
  ["the current allowlist", 20, true],
  ["an allowlist that an earlier restore has brought back", 10, false],
])("before a restore, %s is saved: %s", (_, version, isSaved) => {
  const kubectl = `case $* in *resourceVersion*) echo ${version} ;; *configmap*) echo data ;; esac`;
  const machine = runningMachine("control-plane", { kubectl });
  machine.write(`${state}/listed`, "20\n");
  machine.write(`${state}/restore/unused`, "");
  const { status, stderr } = machine.run(["cli/restore/node-state"], "RESTORE=$STATE/restore; node_state_save");
  expect(status, stderr).toBe(0);
  expect(machine.below(`${state}/restore`).includes("kube-system_kubeadm-ha-nodes.yaml")).toBe(isSaved);
});
