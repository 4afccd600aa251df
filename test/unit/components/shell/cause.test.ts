import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const fastClock = "sleep() { SECONDS=$((SECONDS + 10)); }";
const journalctl = 'echo "E0101 cannot pull the image"; echo "I0101 routine message"';

function errorOf(machine: Elsewhere, lines: string): string {
  const { status, stderr } = machine.run(["shell/kube/health", "shell/kube/await-node"], `${fastClock}\n${lines}`);
  expect(status, stderr).toBe(1);
  return stderr.slice(stderr.search(/^error: /m));
}

test.each([
  ["times out while systemd restarts it", "exit 1", "waited 30 s"],
  ["stops early if it has failed", '[ "$1" = is-failed ]', "stopped waiting"],
])("a wait for a service shows its last error, and %s", (_, systemctl, outcome) => {
  const machine = new Elsewhere({ journalctl, systemctl });
  machine.write("/var/lib/kubeadm-ha/etcd", "");
  expect(errorOf(machine, "health_await etcd-1 30")).toMatch(new RegExp(`${outcome}.*etcd logged: E0101 cannot pull`));
});

test("a wait for a static pod shows the kubelet's error until the pod has a log", () => {
  const machine = new Elsewhere({ journalctl, systemctl: "exit 1" });
  const wait = 'CAUSE="cause_in kube-scheduler" poll 10 "the scheduler" false';
  machine.write("/etc/kubernetes/manifests/kube-scheduler.yaml", "");
  expect(errorOf(machine, wait)).toContain("kubelet logged: E0101 cannot pull the image");
  machine.write("/var/log/pods/kube-system_kube-scheduler-cp-1_1/kube-scheduler/0.log", "time stderr F unknown flag\n");
  expect(errorOf(machine, wait)).toContain("kube-scheduler logged: unknown flag");
});

test("a wait for a static pod shows its log from a custom podLogsDir, and not the log of a similar container", () => {
  const machine = new Elsewhere({ journalctl, systemctl: "exit 1" });
  machine.write("/etc/kubernetes/manifests/etcd.yaml", "");
  const wait = 'touch -d yesterday "$MANIFESTS/etcd.yaml"; CAUSE="cause_in etcd" poll 10 "etcd" false';
  for (const container of ["etcd", "etcd-metrics"]) {
    const log = `/var/pods/kube-system_${container}-cp-1_1/${container}/0.log`;
    machine.write(log, `time stderr F ${container} has failed\n`);
    machine.link(`/var/log/containers/${container}-cp-1_kube-system_${container}-0123.log`, log);
  }
  expect(errorOf(machine, wait)).toContain("etcd logged: etcd has failed");
});

test("a wait stops early if the API server finds an object invalid", () => {
  const machine = new Elsewhere({ kubectl: `echo 'The Node "cp-1" is invalid: metadata.labels' >&2; exit 1` });
  expect(errorOf(machine, "kube_retry label node cp-1")).toMatch(/stopped waiting.*is invalid: metadata.labels/);
});

test.each([
  ["refused", 'csr-1 "10.0.0.9 is not an address of w-1"', /stopped waiting.*csr-1 was refused: "10.0.0.9 is not/],
  ["pending after an older refusal", 'csr-1 "old"\ncsr-2 ', /waited 300 s.*csr-2 is pending/],
  ["missing", "", /waited 300 s.*kubelet logged/],
])("the wait for a serving certificate explains a request that is %s", (_, requests, error) => {
  const machine = new Elsewhere({ journalctl, systemctl: "exit 1", kubectl: `echo '${requests}'` });
  machine.write("/var/lib/kubelet/config.yaml", "serverTLSBootstrap: true\n");
  expect(errorOf(machine, "kube_await_node w-1 NodeOnly")).toMatch(error);
});
