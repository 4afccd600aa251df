import { expect, test } from "vitest";
import type { Elsewhere } from "../../../support/shell/elsewhere";
import { outdatedNode, takeEvents } from "../../../support/shell/outdated-node";
import { state } from "../../../support/shell/running-node";
import { shell } from "../../../support/shell/shell";

/** Upgrades a worker. Its parts are the runtime and the kubelet, and its guard checks the disk and drains the node. */
function rollOut(machine: Elsewhere) {
  return { ...machine.step("rollout/worker.sh", ["w-1", ""]), events: takeEvents(machine) };
}

/** The files that an update installs. */
const installed = (machine: Elsewhere) =>
  machine.files().filter((file) => /^\/(etc|usr|var\/lib\/kubelet)\//.test(file));

const drained = ["inspect pods", "cordon", "evict"];
const kubelet = (binary: string, settings: string) => `restart ${binary} kubelet with ${settings} settings and 0 pods`;
const applied = ["restart containerd", kubelet("new", "new"), kubelet("new", "new")];

test("applies the parts that differ in order, after the guard", () => {
  const { status, stderr, events } = rollOut(outdatedNode("worker"));
  expect(status, stderr).toBe(0);
  expect(events).toEqual([...drained, ...applied, "uncordon"]);
});

test("skips the guard if no part differs", () => {
  // The guard would drain a Node whose status still has the old version.
  const kubectl = "[[ $* != *kubeletVersion* || ! -e $there/stale ]] || { rm $there/stale; echo v1.36.3; exit; }";
  const machine = outdatedNode("worker", { kubectl });
  expect(rollOut(machine).status).toBe(0);
  machine.remove(`${state}/applied`);
  machine.note("stale", "");
  const { status, stderr, events } = rollOut(machine);
  expect({ status, events }, stderr).toEqual({ status: 0, events: [] });
  expect(stderr).toContain("comparing w-1 with the configuration");
});

test.each([
  ["a part cannot be rendered", { kubeadm: '[ "$1" != init ] || exit 1' }, /^error: kubeadm rejected /m, false],
  ["the guard fails", { df: "echo 1; exit" }, /^error: .* has only 1 MiB free/m, true],
])("changes nothing if %s", (_, programs, error, compared) => {
  const machine = outdatedNode("worker", programs);
  const before = installed(machine);
  const { status, stderr, events } = rollOut(machine);
  expect({ status, events }).toEqual({ status: 1, events: [] });
  expect(stderr).toMatch(error);
  expect(stderr.includes("changes to apply")).toBe(compared);
  expect(installed(machine)).toEqual(before);
});

test("rolls back a failed part and the parts before it, and reports the failed part's log", () => {
  const machine = outdatedNode("worker", {
    // The part `runtime` restarts the kubelet first. The kubelet is unhealthy only after the second restart.
    curl: '[[ $* != *:10248/healthz ]] || [ "$(grep -c kubelet $there/events)" != 2 ]',
    journalctl: "echo 'error: unknown flag'",
  });
  const before = installed(machine);
  const { status, stderr, events } = rollOut(machine);
  expect(status).toBe(1);
  const undone = [kubelet("new", "old"), "restart containerd", kubelet("old", "old")];
  expect(events).toEqual([...drained, ...applied, ...undone, "uncordon"]);
  expect(installed(machine)).toEqual(before);
  expect(machine.below(state)).not.toContain("backup");
  expect(stderr).toMatch(/^error: the kubelet on w-1 .*not become healthy.*: error: unknown flag$/m);
  expect(stderr).toMatch(/w-1 was rolled back .*remaining nodes were not changed/);
});

test("keeps the kubelet's label, taint and provider ID flags, so that changing them restarts no kubelet", () => {
  const { stdout } = shell(
    `args() { echo KUBELET_KUBEADM_ARGS='"'"$*"'"'; }
     args --node-ip=10.0.0.1 --node-labels=a=new --provider-id=x --v=2 >wanted.env
     args --register-with-taints=t=:NoSchedule --node-ip=10.0.0.1 --node-labels=a=old --v=1 >current.env
     kubelet_keep_registration wanted.env current.env
     cat wanted.env
     args --node-ip=10.0.0.1 >bare.env
     kubelet_keep_registration wanted.env bare.env
     cat wanted.env`,
    { libraries: ["rollout/kubelet"], before: 'cd "$WORK"' },
  );
  expect(stdout).toBe(
    'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1 --v=2 --node-labels=a=old --register-with-taints=t=:NoSchedule"\n' +
      'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1 --v=2"\n',
  );
});
