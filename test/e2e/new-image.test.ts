import { afterAll, beforeAll, expect, test } from "vitest";
import { readFirstKeys } from "../support/cloud-init/user-data";
import { poll, type Running } from "../support/process";
import { hasVoters } from "./cluster/members";
import { VmLab } from "./new-image/vm-lab";
import { deployWorkload, expectServiceDuring } from "./new-image/workload";

// Three control-plane nodes with a virtual IP, and two workers, from VirtualMachines.

const lab = new VmLab("new-image", "lab-three");

beforeAll(async () => {
  await lab.begin();
  lab.addWorkers();
  lab.configure({ cluster: { schedulable: false } });
  lab.edit();
  await lab.up();
  await deployWorkload(lab);
});
afterAll(() => lab.end());

const readFirstKey = async (machine: string) =>
  readFirstKeys(await lab.on(machine, "cat /var/lib/cloud/seed/nocloud/user-data")).ecdsa_public;

async function expectSettled() {
  await poll("status to report a healthy cluster", 120, () => lab.cli("status"));
  const { status, output } = await lab.pulumi("preview", "--expect-no-changes", "--diff");
  expect(status, output).toBe(0);
  expect(output).not.toMatch(/kubeadm-ha replace/);
}

async function crash(command: Running) {
  command.crash();
  await command.ended;
  expect(await lab.pulumi("cancel", "--yes")).toMatchObject({ status: 0 });
}

/** Starts an update, and returns when its output matches. */
async function updateUntil(pattern: RegExp): Promise<Running> {
  const update = lab.start("up", "--yes", "--skip-preview");
  await poll(`${pattern}`, 400, () => expect(update.over || pattern.test(update.output)).toBe(true));
  expect(update.output).toMatch(pattern);
  return update;
}

test("no machine serves the host key of its user data, and the state shows no key", async () => {
  for (const machine of lab.machines) {
    const served = await lab.on(machine, "ssh-keyscan 127.0.0.1");
    expect(served).toContain("ssh-ed25519");
    expect(served).not.toContain(await readFirstKey(machine));
  }
  expect((await lab.pulumi("stack", "export")).stdout).not.toContain("PRIVATE KEY");
});

test("one edit replaces every machine, and the roll resumes after a crash", async () => {
  expect(await lab.readSystems()).toEqual([12, 12, 12, 12, 12]);
  const firstKey = await readFirstKey("cp-1");
  lab.edit({ system: "debian-13", revision: 1 });
  await expectServiceDuring(lab, async () => {
    const roll = lab.startCli("replace", "--yes");
    await poll("cp-2 to leave", 900, async () =>
      expect(roll.over || /cp-2 has left the cluster/.test(roll.output)).toBe(true),
    );
    expect(roll.over, roll.output).toBe(false);
    await crash(roll);
    expect(await lab.cli("replace", "--yes")).toMatch(/^Replaced (cp-2, )?cp-3, general-1, general-2\.$/m);
  });
  expect(await lab.readSystems()).toEqual([13, 13, 13, 13, 13]);
  expect(await readFirstKey("cp-1")).not.toBe(firstKey);
  expect(await lab.engine("ps", "--all", "--format={{.Names}}")).not.toMatch(`${lab.stack}-general-1-r0`);
  await hasVoters(lab, lab.controlPlanes);
  await expectSettled();
}, 2_400_000);

test("a new size restarts the machines of both components one at a time, each after a drain", async () => {
  for (const machine of lab.machines) await lab.on(machine, "touch /run/before");
  lab.edit({ size: 2 });
  const order = new RegExp(lab.machines.map((name) => `draining ${name}.*${name} is healthy`).join(".*"), "s");
  await expectServiceDuring(lab, async () => expect(await lab.up()).toMatch(order));
  for (const machine of lab.machines) expect(await lab.on(machine, "ls /run /etc/ssh")).not.toMatch(/before|ecdsa/);
  await expectSettled();
});

test("a size with which a VM is unhealthy or does not boot can be changed again", async () => {
  const dropIn = "/etc/systemd/system/kubelet.service.d/broken.conf";
  await lab.on("cp-1", `printf '[Unit]\\nConditionPathExists=/missing\\n' >${dropIn}`);
  lab.edit({ sizes: { "cp-1": 3 } });
  await crash(await updateUntil(/still waiting for kubelet on cp-1/));
  // The health check has outlived its connection.
  await lab.engine("restart", "--time=0", lab.container("cp-1"));
  lab.edit({ sizes: { "cp-1": 4 } });
  await crash(await updateUntil(/not been healthy since its last restart.*cp-1-ready creating/s));
  await lab.on("cp-1", `rm ${dropIn}`);
  await lab.kill("cp-1");
  lab.edit({ sizes: {} });
  expect(await lab.up()).toContain("cp-1 is down, so it is not drained");
  await expectSettled();
});

test("a worker that its removal has stopped runs pods again after a revert", async () => {
  const { image } = (await lab.get("deployment/web")).spec.template.spec.containers[0];
  const runOn = (node: string) =>
    lab.kubectl([
      "run",
      node,
      `--image=${image}`,
      `--overrides={"spec":{"nodeName":"${node}"}}`,
      "--command",
      "sleep",
      "9999",
    ]);
  const awaitPod = (name: string) =>
    lab.kubectl(["wait", `pod/${name}`, "--for=condition=Ready", "--timeout=120s"], { deadline: 130 });
  await lab.kubectl(["delete", "deployment/web", "poddisruptionbudget/web"]);
  await runOn("general-2");
  await awaitPod("general-2");
  await lab.kubectl(["create", "poddisruptionbudget", "hold", "--selector=run=general-2", "--min-available=1"]);
  const revert = lab.configure({ machines: { workerPools: [] } });
  lab.edit();
  const removal = await updateUntil(/draining general-2/);
  await poll("general-1 to stop", 120, () => lab.on("general-1", "test -s /var/lib/kubeadm-ha/fenced-at"));
  await crash(removal);
  // The step continues without its connection.
  for (const node of lab.controlPlanes) await lab.on(node, "pkill -f '[m]embership/reconcile.sh' || true");
  revert();
  lab.edit();
  expect(await lab.up()).not.toContain("does not exist");
  await runOn("general-1");
  await awaitPod("general-1");
  await expectSettled();
});

test("a destroy deletes the VMs", async () => {
  await lab.saveLogs();
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  expect(await lab.remains()).toEqual([]);
});
