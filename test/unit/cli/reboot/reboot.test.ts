import { expect, test } from "vitest";
import { healthyEtcd, runningMachine, runOn, unfinished } from "../../../support/shell/running-node";

const reboot = (machine, ...actions) =>
  actions.map((action) => runOn(machine, `rollout/reboot/reboot.sh ${action}`)).at(-1);

test("an etcd member stops under the lock, and its reboot is unfinished until it is healthy", () => {
  const machine = runningMachine("etcd");
  expect(reboot(machine, "enqueue", "reboot").status).toBe(0);
  expect(machine.read("calls")).toMatch(/ lock .*systemctl stop etcd.*systemctl reboot/s);
  expect(reboot(machine, "state").stdout).not.toContain("rebooted");
  machine.remove("/run/kubeadm-ha-reboot");
  expect(reboot(machine, "state").stdout).toContain("rebooted");
  machine.note("down", "1");
  expect([reboot(machine, "finish").status, unfinished(machine)]).toEqual([1, "reboot"]);
  machine.note("down", "");
  expect([reboot(machine, "finish").status, unfinished(machine)]).toEqual([0, ""]);
});

test.each([
  ["has just scheduled the reboot", () => {}, 1],
  ["has rebooted the machine", (machine) => machine.remove("/run/kubeadm-ha-reboot"), 1],
  ["could not schedule the reboot", (machine) => machine.write("/run/kubeadm-ha-reboot", ""), 2],
])("a run that waited for a disconnected run, which %s", (_, then, reboots) => {
  const machine = runningMachine("etcd");
  reboot(machine, "enqueue", "reboot");
  then(machine);
  expect(reboot(machine, "reboot").status).toBe(0);
  expect(machine.read("calls").match(/systemctl reboot/g)).toHaveLength(reboots);
});

test("a control-plane node releases the virtual IP only after its API server has stopped", () => {
  const machine = runningMachine("control-plane");
  machine.write("/etc/kubernetes/pki/apiserver.crt", "");
  machine.write("/etc/systemd/system/keepalived.service.d/kubeadm-ha.conf", "");
  const { status, stderr } = reboot(machine, "enqueue", "reboot");
  expect(status, stderr).toBe(0);
  const [before, after] = machine.read("calls").split("systemctl stop keepalived");
  // The script finds the API server's process by its port.
  expect(before).toMatch(/systemctl stop kubelet.*sport = :6443/s);
  expect(after).toContain("systemctl reboot");
});

test("a member that etcd needs for quorum is not stopped", () => {
  const machine = runningMachine("etcd");
  machine.note("down", "3");
  expect(reboot(machine, "enqueue", "reboot").stderr).toMatch(/error: .*cp-3 does not respond/);
  expect(machine.read("calls")).not.toMatch(/systemctl (stop|reboot)/);
  expect(unfinished(machine)).toBe("");
});

test.each([true, false])("a failed command stops the reboot, and cancel returns to cordoned=%s", (cordoned) => {
  const machine = runningMachine("worker", { kubectl: `[[ $* != *unschedulable* ]] || echo ${cordoned}` });
  machine.input("command", "false");
  expect(reboot(machine, "enqueue", "reboot").stderr).toContain("the command failed");
  expect(reboot(machine, "cancel").status).toBe(0);
  expect(machine.read("calls")).not.toContain("systemctl reboot");
  expect([machine.read("calls").includes("uncordon"), unfinished(machine)]).toEqual([!cordoned, ""]);
});

test("the preview and the drain name the same losses and budgets", () => {
  const causes = [{ reason: "DisruptionBudget", message: "The disruption budget db needs 2 healthy pods" }];
  const refusal = JSON.stringify({ status: "Failure", message: "Cannot evict pod", details: { causes }, code: 429 });
  const machine = runningMachine("worker", {
    kubectl:
      "[[ $* != *emptyDir* ]] || printf '%s\\n' 'a bare' 'a db owned emptyDir' 'a web owned' 'a agent stays emptyDir'",
    curl: `[[ $* != */db/eviction?dryRun=All ]] || echo '${refusal}'`,
  });
  const { stdout } = reboot(machine, "preview");
  expect(stdout).toMatch(
    /^.* a\/db: The disruption budget db.*\n.*no controller: a\/bare\n.*emptyDir data of: a\/db\n$/,
  );
  expect(machine.read("calls")).not.toContain("cordon");
  expect(reboot(machine, "enqueue", "reboot").stderr).toContain(stdout);
});

test("a preview that cannot list the pods does not look like a harmless drain", () => {
  expect(reboot(runningMachine("worker", { kubectl: "echo refused >&2; exit 1" }), "preview").stdout).toMatch(
    /cannot list.*refused/,
  );
});

test.each([true, false])("a resize stops a member without a reboot, and resumes with restarted=%s", (restarted) => {
  const machine = runningMachine("etcd");
  machine.input("attempt", "1");
  expect([reboot(machine, "stop").status, unfinished(machine)]).toEqual([0, "reboot"]);
  if (restarted) machine.remove("/run/kubeadm-ha-reboot");
  expect([reboot(machine, "resume").status, unfinished(machine)]).toEqual([0, ""]);
  // Pulumi may rerun the step without a resize.
  for (const attempt of ["1", ""]) {
    machine.input("attempt", attempt);
    expect([reboot(machine, "stop").status, unfinished(machine)]).toEqual([0, ""]);
  }
  expect(machine.read("calls")).toMatch(/ lock .*systemctl stop etcd.*systemctl start --no-block etcd/s);
  expect(machine.read("calls")).not.toContain("systemctl reboot");
});

test("every attempt of a resize checks the quorum, even if the machine has restarted since the last attempt", () => {
  const machine = runningMachine("etcd");
  machine.input("attempt", "1");
  reboot(machine, "stop");
  machine.input("attempt", "2");
  machine.remove("/run/kubeadm-ha-reboot");
  machine.note("down", "3");
  expect(reboot(machine, "stop").stderr).toMatch(/error: .*cp-3 does not respond/);
});

test("a member that its resize has broken stops for the next attempt, which may repair it", () => {
  const etcdctl = `[ ! -e $there/broken ] || exit 1\n${healthyEtcd}`;
  const machine = runningMachine("etcd", { etcdctl });
  machine.input("attempt", "1");
  reboot(machine, "stop");
  machine.input("attempt", "2");
  machine.remove("/run/kubeadm-ha-reboot");
  machine.note("broken", "");
  const { status, stderr } = reboot(machine, "stop");
  expect(status, stderr).toBe(0);
  expect(stderr).toContain("has not been healthy since its last restart");
  expect(machine.read("calls").match(/systemctl stop etcd/g)).toHaveLength(2);
});

test.each([
  ["", 0],
  ["1", 1],
])("without a drain, only a resized machine must become healthy (attempt '%s')", (attempt, status) => {
  const machine = runningMachine("etcd");
  machine.input("attempt", attempt);
  machine.note("down", "1");
  expect(reboot(machine, "resume").status).toBe(status);
});
