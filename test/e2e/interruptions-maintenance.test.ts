import { afterAll, beforeAll, expect, test } from "vitest";
import { isHealthy, startCommand, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { poll } from "../support/process";
import { addonChanged, addonInstalled, addonRemoved } from "./interruptions/changes";
import { connectionCut, engineKilled, type Fault, machineKilled } from "./interruptions/faults";
import { holds, type Moment } from "./interruptions/interrupt";
import { endsWell } from "./interruptions/run";
import { Belongings, isSettled } from "./interruptions/settled";

// Injects faults while add-ons change and while `repair` and `reboot` run. Then shuts the whole cluster down.

const lab = new Lab("interruptions-maintenance");
const belongings = new Belongings();

beforeAll(async () => {
  await lab.begin();
  lab.configure({ cluster: { schedulable: true } });
  await lab.up();
  await belongings.add(lab);
});
afterAll(() => lab.end());

async function interrupt(args: string[], at: Moment, fault: Fault, machine: string) {
  const running = startCommand(lab, ...args);
  try {
    await poll("the point of interruption", 300, () => running.over || at(lab, running));
    expect(running.over, running.output).toBe(false);
    await fault.strike(lab, machine, running);
    expect((await running.ended).status, running.output).not.toBe(0);
    return running.output;
  } finally {
    running.crash();
  }
}

async function isIntact() {
  await isHealthy(lab, 300);
  await isSettled(lab);
  await belongings.areThere(lab);
}

test.each([
  { ...addonInstalled, parts: ["part-1", "part-2", "part-3"], hooks: ["post-install", "pre-install"] },
  { ...addonChanged, parts: ["part-3", "part-4", "part-5"], hooks: ["post-install", "pre-install"] },
  { ...addonRemoved, parts: [], hooks: [] },
])("the next up finishes $name", async ({ parts, hooks, ...change }) => {
  await endsWell(lab, change, belongings);
  expect((await lab.kubectl(["get", "configmaps", "--output=name"])).match(/part-\d/g) ?? []).toEqual(parts);
  const { items } = await lab.get("jobs", "--field-selector=status.successful=1");
  expect(items.map(({ metadata }) => metadata.name)).toEqual(hooks);
});

test("repair resumes after a power loss while the API server had no manifest", async () => {
  const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
  await lab.on("cp-2", `sed -i '/^    - kube-apiserver$/a\\    - --vmodule=edited=1' ${manifest}`);
  await poll("the edited API server to start", 120, () => lab.on("cp-2", "pgrep -f '^kube-apiserver --vmodule'"));
  await interrupt(["repair", "--yes"], holds("cp-2", `test ! -e ${manifest}`), machineKilled, "cp-2");
  await poll("cp-2 to boot", 60, () => lab.on("cp-2", "systemctl is-active ssh"));
  await succeeds(lab, "repair", "--yes");
  expect(await lab.on("cp-2", "pgrep -a kube-apiserver")).not.toContain("edited");
  expect(await lab.on("cp-2", `cat /var/backups/kubeadm-ha-repair/*${manifest}`)).toContain("edited");
  await isIntact();
});

test("reboot resumes after it is interrupted in its command and after the boot, and boots the machine once", async () => {
  const command = "touch /root/begun; until [ -e /root/continue ]; do sleep 0.2; done";
  const args = ["reboot", "cp-3", "--yes", "--command", command];
  await lab.on("cp-3", "touch /run/first-boot");
  expect(await interrupt(args, holds("cp-3", "test -e /root/begun"), connectionCut, "cp-3")).toContain(
    "cp-3 may still reboot",
  );
  await lab.on("cp-3", "touch /root/continue");
  await interrupt(args, holds("cp-3", "test ! -e /run/first-boot; touch /run/second-boot"), engineKilled, "cp-3");
  expect((await lab.get("node/cp-3")).spec.unschedulable).toBe(true);
  await succeeds(lab, ...args);
  await lab.on("cp-3", "test -e /run/second-boot");
  await isIntact();
});

test("the cluster starts again after the full shutdown of docs/maintenance.md", async () => {
  await succeeds(lab, "backup");
  await lab.kubectl(["cordon", "--selector=kubernetes.io/os"]);
  for (const machine of lab.machines) {
    await lab.on(machine, "systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl poweroff");
    await poll(`${machine} to power off`, 180, async () =>
      expect(await lab.engine("inspect", "--format={{.State.Status}}", lab.container(machine))).toBe("exited\n"),
    );
  }
  for (const machine of [...lab.machines].reverse()) await lab.engine("container", "start", lab.container(machine));
  await poll("the API to respond", 300, () => lab.kubectl(["uncordon", "--selector=kubernetes.io/os"]));
  await isIntact();
  await succeeds(lab, "repair", "--rerun", "network", "--yes");
});
