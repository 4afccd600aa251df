import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const read = (machine, path) => readFileSync(join(machine.root, path), "utf8");

test.each([
  [128, 8192, "fs.inotify.max_user_instances=8192\nfs.inotify.max_user_watches=524288\n"],
  [128, 1048576, "fs.inotify.max_user_instances=8192\n"],
  [8192, 1048576, "fs.inotify.max_user_instances=8192\n"],
  [9000, 1048576, ""],
])("inotify limits of %i and %i are raised, and never lowered", (instances, watches, settings) => {
  const machine = new Elsewhere();
  machine.write("/proc/sys/fs/inotify/max_user_instances", `${instances}\n`);
  machine.write("/proc/sys/fs/inotify/max_user_watches", `${watches}\n`);
  expect(machine.run(["shell/host/inotify"], "inotify_raise").status).toBe(0);
  expect(read(machine, "/etc/sysctl.d/00-kubeadm-ha-inotify.conf")).toBe(settings);
  expect(machine.read("calls").includes("sysctl")).toBe(instances === 128);
});

test("a running external etcd is protected without a restart, and other processes are not", () => {
  const machine = new Elsewhere();
  machine.write("/var/lib/kubeadm-ha/etcd", "");
  machine.input("unused", "");
  for (const [pid, group] of ["system.slice/etcd.service", "system.slice/haproxy.service"].entries()) {
    machine.write(`/proc/${pid}/cgroup`, `0::/${group}\n`);
    machine.write(`/proc/${pid}/oom_score_adj`, "0\n");
  }
  expect(machine.step("rollout/protect.sh", ["install"])).toMatchObject({ status: 0, stderr: "" });
  expect([0, 1].map((pid) => read(machine, `/proc/${pid}/oom_score_adj`))).toEqual(["-999\n", "0\n"]);
  expect(read(machine, "/etc/systemd/system/etcd.service.d/kubeadm-ha-priority.conf")).toContain("CPUWeight=1000");
  expect(machine.read("calls")).toBe("systemctl enable --quiet --now kubeadm-ha-shutdown.service\n");
});
