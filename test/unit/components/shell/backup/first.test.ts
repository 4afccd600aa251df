import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

test.each([
  ["a new member", () => {}, true],
  ["a member with a backup", (machine) => machine.write("/var/lib/kubeadm-ha/last-backup", ""), false],
  ["a cluster that awaits a restore", (machine) => machine.input("awaits-restore", ""), false],
])("the first backup of %s", (_, prepare, starts) => {
  const machine = new Elsewhere({ systemctl: "exit 3", "systemd-run": "" });
  prepare(machine);
  expect(machine.run(["shell/backup/schedule"], "backup_start_first").status).toBe(0);
  expect(/systemd-run .*backup.sh first/.test(machine.read("calls"))).toBe(starts);
});

test("an encrypted first backup waits for the settings with which it can rebuild the stack", () => {
  const stored = "$there/root/var/lib/kubeadm-ha/recovery/settings";
  const machine = new Elsewhere({ sleep: `mkdir -p ${stored}; echo key >${stored}/recipients` });
  machine.write("/etc/kubeadm-ha/backup/settings", "");
  machine.write("/etc/kubeadm-ha/backup/recipients", "key\n");
  expect(machine.step("backup/backup.sh", ["first"]).status).toBe(0);
  expect(machine.read("calls")).toBe("sleep 1\nsystemctl start --no-block kubeadm-ha-backup.service\n");
});
