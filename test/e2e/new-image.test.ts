import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { VmLab } from "./new-image/vm-lab";
import { deployWorkload, expectServiceDuring } from "./new-image/workload";

// Three control-plane nodes, a load balancer and two workers, from VirtualMachines.

const lab = new VmLab("new-image");

beforeAll(async () => {
  await lab.begin();
  lab.addWorkers();
  lab.edit();
  await lab.up();
  await deployWorkload(lab);
});
afterAll(() => lab.end());

const readFirstKey = async (machine: string) =>
  parse(await lab.on(machine, "cat /var/lib/cloud/seed/nocloud/user-data")).ssh_keys.ecdsa_public;

async function expectSettled() {
  await poll("status to report a healthy cluster", 120, () => lab.cli("status"));
  const { status, output } = await lab.pulumi("preview", "--expect-no-changes", "--diff");
  expect(status, output).toBe(0);
  expect(output).not.toMatch(/kubeadm-ha replace/);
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
  expect(await lab.readSystems()).toEqual([12, 12, 12, 12, 12, 12]);
  const firstKey = await readFirstKey("cp-1");
  lab.edit({ system: "debian-13", revision: 1 });
  await expectServiceDuring(lab, async () => {
    const roll = lab.startCli("replace", "--yes");
    await poll("cp-2 to leave", 900, async () =>
      expect(roll.over || /cp-2 has left the cluster/.test(roll.output)).toBe(true),
    );
    expect(roll.over, roll.output).toBe(false);
    roll.crash();
    await roll.ended;
    expect(await lab.pulumi("cancel", "--yes")).toMatchObject({ status: 0 });
    expect(await lab.cli("replace", "--yes")).toMatch(/^Replaced (cp-2, )?cp-3, general-1, general-2\.$/m);
  });
  await lab.cli("replace", "lb-1", "--yes");
  expect(await lab.readSystems()).toEqual([13, 13, 13, 13, 13, 13]);
  expect(await readFirstKey("cp-1")).not.toBe(firstKey);
  expect(await lab.engine("ps", "--all", "--format={{.Names}}")).not.toMatch(`${lab.stack}-general-1-r0`);
  await hasVoters(lab, lab.controlPlanes);
  await expectSettled();
}, 2_400_000);

test("a new size restarts the workers after a drain", async () => {
  for (const worker of lab.workers) await lab.on(worker, "touch /run/before");
  lab.edit({ size: 2 });
  expect(await lab.up()).toMatch(/draining general-1.*general-1 is healthy.*draining general-2.*general-2 is healthy/s);
  for (const worker of lab.workers) expect(await lab.on(worker, "ls /run /etc/ssh")).not.toMatch(/before|ecdsa/);
  await expectSettled();
});

test("a destroy deletes the VMs", async () => {
  await lab.saveLogs();
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  expect(await lab.remains()).toEqual([]);
});
