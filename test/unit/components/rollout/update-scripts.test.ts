import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { shellSources } from "../../../../components/remote/sources";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { shell } from "../../../support/shell/shell";

const home = "/usr/local/lib/kubeadm-ha";

function update(machine: Elsewhere): void {
  for (const name of ["approve.sh", "backup.sh"]) machine.input(name, "new");
  const { status, stderr } = machine.step("rollout/update-scripts.sh", []);
  expect(status, stderr).toBe(0);
}

test("replaces the installed scripts and their libraries, and restarts only the approver, once", () => {
  const machine = new Elsewhere();
  machine.write("/etc/systemd/system/kubeadm-ha-approve.service", "");
  const scripts = [`${home}/approve.sh`, `${home}/snapshots/backup.sh`];
  for (const script of scripts) machine.write(script, "old");
  update(machine);
  update(machine);
  for (const script of scripts) expect(machine.read(`root${script}`)).toBe("new");
  expect(machine.below(home)).toEqual(expect.arrayContaining(Object.keys(shellSources("backup/backup.sh")).slice(1)));
  expect(machine.read("calls")).toBe("systemctl try-restart kubeadm-ha-approve.service\n");
});

test("adds no script to a machine without the services", () => {
  const machine = new Elsewhere();
  update(machine);
  expect([machine.below(home), machine.read("calls")]).toEqual([[], ""]);
});

test("a node that 0.3 configured is still up to date with a new approver script", () => {
  const sum = (text: string) => createHash("sha256").update(text).digest("hex");
  const saved = sum(`settings
8a4e64846502f4de07f57bdec436ac05695207814e85d94f5c999c178f62ebbe  ./approver/approve.sh
${sum("unit")}  ./approver/kubeadm-ha-approve.service
`);
  const { status } = shell(`echo ${saved} >"$APPLIED_OWN"; applied_own_is_current`, {
    libraries: ["shell/kube/applied-config"],
    input: { "kubeadm.yaml": "settings\n", "approve.sh": "new", "approver/kubeadm-ha-approve.service": "unit" },
  });
  expect(status).toBe(0);
});
