import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

// test/e2e/new-image-external.test.ts runs these scripts with the real cloud-init.

const scheduled = "/run/systemd/shutdown/scheduled";
const failure = "util.py[WARNING]: Running module runcmd (<module 'cc_runcmd' from 'cc_runcmd.py'>) failed\n";

/** A VM on which cloud-init has finished. `log` follows the log of the boot in which its image was built. */
function booted({ log = "", ...programs }: Record<string, string> = {}): Elsewhere {
  const sshd = 'echo "hostkey $there/root/etc/ssh/ssh_host_ed25519_key"';
  const machine = new Elsewhere({
    "cloud-init": "",
    busctl: "exit 1",
    mountpoint: "exit 1",
    sshd,
    sync: "",
    ...programs,
  });
  machine.link("/var/lib/cloud/instance", "/var/lib/cloud/instances/i-2");
  machine.write("/var/log/cloud-init.log", `${failure}Creating ${machine.root}/var/lib/cloud/instances/i-2\n${log}`);
  machine.write("/var/lib/cloud/instances/i-2/user-data.txt", "Content-Disposition: attachment; filename=cloudInit\n");
  machine.write("/run/cloud-init/result.json", '{ "v1": { "errors": [] } }');
  machine.write("/etc/ssh/ssh_host_ecdsa_key", "first");
  for (const name of ["name", "key", "key.pub"]) machine.input(name, "cp-1\n");
  return machine;
}

describe("the first step on a VM", () => {
  const install = (machine: Elsewhere) => machine.step("machines/vm/host-key.sh", ["install"]);
  const advice = /to do: .*correct cloudInit.*'kubeadm-ha replace cp-1 --yes'/;

  test("ignores the errors from the build of the image", () => {
    expect(install(booted())).toMatchObject({ status: 0 });
  });

  test.each([
    ["cloud-init on .* failed: scripts", { "cloud-init": "exit 1", python3: "echo scripts" }],
    ["first boot: Running module runcmd failed", { log: failure }],
    ["first boot: Failed loading yaml blob", { log: "util.py[WARNING]: Failed loading yaml blob. Invalid format\n" }],
    ["first boot: Ignoring jinja template", { log: "jinja_template.py[WARNING]: Ignoring jinja template for a\n" }],
  ])("reports '%s', and advises a replacement", (found, settings) => {
    const { status, stderr } = install(booted(settings));
    expect(status).toBe(1);
    expect(stderr).toMatch(new RegExp(found));
    expect(stderr).toMatch(advice);
  });

  test("ignores unreadable vendor data", () => {
    const machine = booted({ log: "util.py[WARNING]: Failed loading yaml blob\n" });
    machine.write("/var/lib/cloud/instances/i-2/cloud-config.txt", "# from 2 files\n# kubeadm-ha\n# cloudInit\n");
    expect(install(machine)).toMatchObject({ status: 0 });
  });

  test("requires etcd's volume to be mounted", () => {
    const [mounted, unmounted] = [booted({ mountpoint: "" }), booted()];
    for (const machine of [mounted, unmounted]) machine.input("etcd-volume", "");
    expect(install(mounted)).toMatchObject({ status: 0 });
    expect(install(unmounted)).toMatchObject({ status: 1, stderr: expect.stringContaining("is not mounted") });
  });

  test("does not blame a VM that has been set up for an old error", () => {
    const machine = booted({ log: failure });
    machine.remove("/etc/ssh/ssh_host_ecdsa_key");
    expect(install(machine)).toMatchObject({ status: 0 });
  });
});

test("a scheduled reboot stops the setup of a new machine, but not a step on a node", () => {
  const machine = booted();
  machine.write(scheduled, "MODE=reboot\n");
  const run = () => machine.run(["shell/host/boot"], "boot_await");
  expect(run()).toMatchObject({ status: 1, stderr: expect.stringContaining("again after the reboot") });
  machine.write("/var/lib/kubeadm-ha/member", "");
  expect(run()).toMatchObject({ status: 0 });
});

test.each([
  ["", {}, () => {}],
  ["cloud-init", {}, (machine) => machine.remove("/run/cloud-init/result.json")],
  ["cloud-init", {}, (machine) => machine.write("/proc/7/comm", "cloud-init\n")],
  ["the reboot", {}, (machine) => machine.write(scheduled, "MODE=reboot\n")],
  ["the reboot", { systemctl: '[ "$1" != is-system-running ] || echo stopping' }, () => {}],
  ["the reboot", { busctl: "echo b true" }, () => {}],
])("the first boot waits for %j (%#)", (activity, programs, prepare) => {
  const machine = booted(programs);
  prepare(machine);
  const { status, stdout } = machine.step("machines/vm/check.sh", ["boot"]);
  expect([status, stdout.trim()]).toEqual([0, activity]);
});
