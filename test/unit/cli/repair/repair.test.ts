import { expect, test } from "vitest";
import { runningMachine, runOn, state, unfinished } from "../../../support/shell/running-node";

const unit = "/etc/systemd/system/etcd.service";
const repair = (machine, action) => runOn(machine, `cli/repair/repair.sh ${action} cp-1`);

function edited() {
  const machine = runningMachine("etcd");
  const original = machine.read(`root${unit}`);
  repair(machine, "accept");
  machine.write(unit, `${original}# edited\n`);
  return { machine, original };
}

test("restores an edited unit under the etcd lock, and keeps the edit in a copy", () => {
  const { machine, original } = edited();
  expect(repair(machine, "show").stdout).toContain(`${unit} etcd`);
  const { status, stderr } = repair(machine, "services");
  expect(status, stderr).toBe(0);
  expect(machine.read(`root${unit}`)).toBe(original);
  expect(machine.read("calls")).toMatch(/ lock .*systemctl restart --no-block etcd/s);
  expect(machine.below("/var/backups/kubeadm-ha-repair").at(-1)).toContain(unit);
  expect([repair(machine, "show").stdout, unfinished(machine)]).toEqual(["", ""]);
});

test("does not restart a member that etcd needs for quorum, and then blocks no other operation", () => {
  const { machine } = edited();
  machine.note("down", "2");
  expect(repair(machine, "services").status).toBe(1);
  expect(machine.read("calls")).not.toContain("restart");
  expect(machine.read(`root${unit}`)).toContain("# edited");
  expect(unfinished(machine)).toBe("");
});

test.each([
  ["this release", (machine) => runOn(machine, "cli/restore/restore.sh stop")],
  ["an earlier release", (machine) => machine.write(`${state}/restore/backup/about`, "")],
])("does not start an external etcd that a restore of %s has stopped", (_, stop) => {
  const machine = runningMachine("etcd", { systemctl: '[ "$1" != is-active ]' });
  stop(machine);
  expect(repair(machine, "show").stdout).toMatch(/^busy restore/);
  expect(repair(machine, "services").status).toBe(1);
  expect(machine.read("calls")).not.toContain("systemctl start");
});
