import { beforeAll, describe, expect, test } from "vitest";
import { newAuthority } from "../../../../support/authority";
import { runningMachine, runOn, state, unfinished } from "../../../../support/shell/running-node";

/** For each unfinished operation: the operations that may start, its file in 0.3, and the command that resumes it. */
const table = [
  ["rollout", "rollout restore backup defrag", "backup/etc/file", "pulumi up"],
  ["renewal", "renewal restore backup defrag", "renewing/etc/file", "certs renew"],
  ["repair", "repair restore backup defrag", "repairing/services/etc/file", "repair --yes"],
  ["reboot", "reboot restore backup defrag", "reboot/started", "kubeadm-ha reboot"],
  ["restore", "restore", "stopped/etcd.yaml", "kubeadm-ha restore"],
];
const scripts = {
  rollout: ["control-plane", "worker", "etcd", "read-new-key", "raise-quota"].map(
    (name) => `rollout/${name}.sh cp-1 1`,
  ),
  renewal: ["cli/certs/renew.sh node", "rollout/renewal/timer.sh"],
  repair: ["cli/repair/repair.sh services cp-1", "cli/repair/repair.sh accept cp-1"],
  reboot: ["rollout/reboot/reboot.sh reboot", "rollout/reboot/reboot.sh allowed"],
  restore: [],
  backup: ["backup/backup.sh"],
  defrag: ["cli/defrag/defrag.sh"],
};

let due: string;
beforeAll(async () => {
  due = (await newAuthority({ from: -300, days: 65 })).certificate;
});

describe.each(table)("an unfinished %s", (name, allowed, marker, resume) => {
  test.each([
    ["its record", "operation"],
    ["the files of an earlier release", marker],
  ])(`allows only ${allowed}, according to %s`, (_, file) => {
    const machine = runningMachine("worker");
    machine.write(`${state}/${file}`, `${name}\n`);
    const loop = `for new in ${Object.keys(scripts).join(" ")}; do ! (operation_claim $new) || echo $new; done | xargs`;
    expect(machine.run(["shell/host/operation"], loop).stdout).toBe(`${allowed}\n`);
  });

  const refused = Object.entries(scripts).flatMap(([kind, lines]) => (allowed.includes(kind) ? [] : lines));
  test.each(refused)("stops %s before it runs any tool", (line) => {
    const machine = runningMachine("control-plane");
    machine.write(`${state}/operation`, `${name}\n`);
    machine.input("software/way", "preinstalled\n");
    machine.write("/etc/kubernetes/pki/ca.key", "");
    machine.write("/etc/kubernetes/pki/apiserver.crt", due);
    machine.write("/etc/kubeadm-ha/backup/settings", `NAME=cp-1 DIRECTORY=${machine.root} METRICS=${machine.root}`);
    const { status, stderr } = runOn(machine, line);
    expect(stderr).toMatch(new RegExp(`error: a ${name} is running or unfinished.*to do: .*${resume}`, "s"));
    expect({ status, calls: machine.read("calls") }).toEqual({ status: 1, calls: "" });
  });
});

test("an operation that a restore has overtaken is still unfinished afterwards", () => {
  const machine = runningMachine("etcd");
  machine.write(`${state}/operation`, "rollout\n");
  runOn(machine, "cli/restore/restore.sh stop");
  expect(unfinished(machine)).toBe("restore rollout");
  runOn(machine, "cli/restore/restore.sh start-controllers");
  expect(unfinished(machine)).toBe("rollout");
});

test.each([
  ["this release", "operation_claim rollout"],
  ["an earlier release", "exec 9>/run/kubeadm-ha/rollout-worker.lock; flock 9"],
])("a script waits for a running operation of %s, even if that has changed nothing yet", (_, first) => {
  const second = `sleep() { SECONDS=$((SECONDS + 500)); }; ${first}; (operation_claim renewal)`;
  expect(runningMachine("worker").run(["shell/host/operation"], second).stderr).toMatch(
    /error: waited .* another operation/,
  );
});
