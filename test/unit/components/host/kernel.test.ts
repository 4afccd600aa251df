import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const kernels = ["55.el10", "55.9.1.el10_0", "124.8.1.el10_1"].map((release) => `6.12.0-${release}.x86_64`);

function prepare(unavailable: string) {
  return new Elsewhere({
    rpm: `echo ${kernels.join(" ")}`,
    uname: `echo ${kernels[1]}`,
    dnf: `[[ $* != *${unavailable} ]]`,
    modinfo: "exit 1",
    modprobe: "",
    "systemd-detect-virt": "exit 1",
  }).run(["shell/host/boot", "shell/host/packages", "host/kernel"], "PACKAGES=dnf; kernel_settings packages");
}

test("installs the modules of every kernel, and only warns if those of an old kernel are unavailable", () => {
  const { status, stdout, stderr, read } = prepare(kernels[0]);
  expect(status, stderr).toBe(0);
  expect(read("calls").match(/(?<=install kernel-modules-extra-).*/g)).toEqual(kernels);
  expect(stdout).toContain(kernels[0]);
});

test.each(kernels.slice(1))("fails with any CNI if the modules of %s are unavailable", (kernel) => {
  expect(prepare(kernel)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`package kernel-modules-extra-${kernel}`),
  });
});

test.each([true, false])("sets the values that the kubelet requires only with protectKernelDefaults: %s", (on) => {
  const machine = new Elsewhere({ modprobe: "" });
  if (on) machine.input("protect-kernel-defaults", "");
  machine.run(["host/kernel"], "kernel_settings bundle");
  expect(machine.read("root/etc/sysctl.d/90-kubeadm-ha.conf").match(/^(vm|kernel)\./gm) ?? []).toHaveLength(on ? 6 : 0);
});
