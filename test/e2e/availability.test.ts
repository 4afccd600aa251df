import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { protectionSettings } from "../../cli/lib/new-stack/protection";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { drillScript, podViewDuring } from "../support/cluster/pod-view";
import { trafficDuring } from "../support/cluster/traffic";
import { flannelImage } from "../support/place";
import { poll } from "../support/process";
import { restart } from "./cluster/failure";
import { holderOf } from "./colocated/virtual-ip";
import { startedDuring } from "./maintenance/processes";

// What pods see on a cluster with the settings that `kubeadm-ha init` writes.

const lab = new Lab("availability", "lab-three");
const worker = "worker-1";
const backup = join(mkdtempSync(join(tmpdir(), "availability-")), "backup.tar.gz");
const system = (...args: string[]) => lab.get(...args, "--namespace=kube-system");

beforeAll(async () => {
  await lab.begin();
  lab.workers.push(worker);
  const taints = [{ key: "gpu", effect: "NoExecute" }];
  lab.configure({
    machines: { workerPools: [{ name: "gpu", taints, machines: [lab.another(worker, 31)] }] },
    cluster: { dnsOnEveryNode: false, ...protectionSettings([{ cpus: 2, memory: 4096 }], {}) },
  });
  await lab.up();
  const [file] = /\/\S+cp-1-\S+/.exec(await succeeds(lab, "backup"));
  await lab.engine("cp", `${lab.container("cp-1")}:${file}`, backup);
});
afterAll(() => lab.end());

function dnsRunsAs(kind: string, count: number): Promise<void> {
  return poll(`${count} ready CoreDNS pods of a ${kind}`, 120, async () => {
    const { items } = await system("pods", "--selector=k8s-app=kube-dns");
    const pods = items.map(({ metadata, status }) => [
      metadata.ownerReferences[0].kind,
      status.containerStatuses[0].ready,
    ]);
    expect(pods).toEqual(Array(count).fill([kind, true]));
    const { spec } = await system("service", "kube-dns");
    expect(spec.trafficDistribution).toBe(kind === "DaemonSet" ? "PreferSameNode" : undefined);
    expect((await system("poddisruptionbudgets")).items).toHaveLength(kind === "DaemonSet" ? 0 : 1);
  });
}

test("without dnsOnEveryNode, a new cluster has two replicas and a disruption budget", () =>
  dnsRunsAs("ReplicaSet", 2));

test.each([
  [undefined, "DaemonSet", 4],
  [false, "ReplicaSet", 2],
  [true, "DaemonSet", 4],
])("setting dnsOnEveryNode to %s fails no new flow and restarts no component", async (dnsOnEveryNode, kind, count) => {
  lab.configure({ cluster: { dnsOnEveryNode } });
  const { dns } = await podViewDuring(lab, worker, async () => {
    expect(await startedDuring(lab, () => lab.up())).toEqual([]);
    await dnsRunsAs(kind, count);
  });
  expect(dns.failed).toBe(0);
});

test("restoring a backup without the DaemonSet keeps CoreDNS on every node", async () => {
  await succeeds(lab, "restore", backup, "--yes");
  await dnsRunsAs("DaemonSet", 4);
  await isHealthy(lab);
});

test("pods without limits that use all CPUs neither move the virtual IP nor fail a request", async () => {
  const holder = await holderOf(lab);
  const burn = "for i in $(seq 32); do timeout 30 sh -c 'while :; do :; done' & done; wait";
  onTestFinished(() => lab.kubectl(["delete", "pods", "--all", "--now"]));
  const { failed, lost } = await trafficDuring(lab, async () => {
    for (const nodeName of lab.controlPlanes) {
      const pod = [
        `--image=${flannelImage}`,
        "--restart=Never",
        `--overrides=${JSON.stringify({ spec: { nodeName } })}`,
      ];
      await lab.kubectl(["run", nodeName, ...pod, "--command", "--", "sh", "-c", burn]);
    }
    await lab.kubectl(["wait", "pods", "--all", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=120s"], {
      deadline: 130,
    });
  });
  expect({ failed, lost, holder: await holderOf(lab) }).toEqual({ failed: [], lost: [], holder });
  for (const service of ["haproxy", "keepalived"]) {
    const group = `system.slice/${service}.service`;
    const weight = `cd /sys/fs/cgroup; cat ${group}/cpu.weight 2>/dev/null || cat cpu/${group}/cpu.shares`;
    expect(await lab.on(holder, weight)).toMatch(/^(1000|10240)\n$/);
    expect(await lab.on(holder, `systemctl show --value -p OOMScoreAdjust ${service}`)).toBe("-999\n");
  }
});

test.each([
  ["without logind", "true"],
  [
    "with graceful node shutdown",
    `systemctl unmask systemd-logind && systemctl start dbus systemd-logind && systemctl restart kubelet
     until systemd-inhibit --list | grep kubelet; do sleep 0.2; done`,
  ],
])("a plain poweroff of the etcd leader %s transfers the leadership, and pods notice nothing", async (_, prepare) => {
  // The worst case: kube-proxy's connection to the API also goes through the machine that stops.
  const leader = await holderOf(lab);
  await drillScript(lab, leader, "lead", leader);
  const transfers = async () => {
    const count = "cat /var/log/pods/kube-system_etcd-*/etcd/*.log | grep -c 'received MsgTimeoutNow' || true";
    const counts = await Promise.all(
      lab.controlPlanes.filter((node) => node !== leader).map((node) => lab.on(node, count)),
    );
    return counts.reduce((sum, each) => sum + Number(each), 0);
  };
  const before = await transfers();
  await lab.on(leader, prepare);
  const { dns, service } = await podViewDuring(lab, worker, async () => {
    await lab.on(leader, "systemd-run --quiet systemctl poweroff");
    await lab.engine("container", "wait", lab.container(leader));
    expect((await lab.get("endpointslice", "kubernetes")).endpoints).toHaveLength(2);
    await restart(lab, leader);
  });
  expect(await transfers()).toBeGreaterThan(before);
  expect([dns.failed, service.failed]).toEqual([0, 0]);
  await isHealthy(lab);
});

test("pods notice nothing when reboot restarts the holder of the virtual IP", async () => {
  const holder = await holderOf(lab);
  const { dns, service } = await podViewDuring(lab, worker, () => succeeds(lab, "reboot", holder, "--yes"));
  expect([dns.failed, service.failed]).toEqual([0, 0]);
});

test("reboot leaves a node cordoned until its pod network works", async () => {
  // flannel cannot write its file if a directory has that name.
  const fault = "echo 'd /run/flannel/subnet.env/x' >/etc/tmpfiles.d/fault.conf";
  const { dns } = await podViewDuring(lab, "cp-1", async () => {
    const { status, output } = await command(lab, "reboot", worker, "--yes", "--timeout=45", `--command=${fault}`);
    expect(output).toContain(`the pod network on ${worker}`);
    expect(status).not.toBe(0);
    expect((await lab.get("node", worker)).spec.unschedulable).toBe(true);
    await lab.on(worker, "rm -r /etc/tmpfiles.d/fault.conf /run/flannel/subnet.env");
    await lab.kubectl(["delete", "pods", "--namespace=kube-flannel", `--field-selector=spec.nodeName=${worker}`]);
    await succeeds(lab, "reboot", "--yes");
  });
  expect(dns.failed).toBe(0);
  expect((await lab.get("node", worker)).spec.unschedulable).toBeUndefined();
});

test("a standby whose interface was recreated takes over the virtual IP", async () => {
  const holder = await holderOf(lab);
  const [standby, third] = lab.controlPlanes.filter((node) => node !== holder);
  // A visit to a different namespace deletes the interface and creates it again, at first without an address.
  await lab.on(
    standby,
    `address=$(ip -o -4 address show eth0 | awk '{ print $4 }') route=$(ip route show default)
    logs() { until journalctl -u keepalived | grep "eth0 $1"; do sleep 0.1; done; }
    ip netns add away && ip link set eth0 netns away && logs deleted
    ip -n away link set eth0 netns $$ && ip netns delete away && ip link set eth0 up && logs up
    ip address add "$address" dev eth0
    [ -z "$route" ] || ip route add $route`,
  );
  for (const node of [third, holder]) await lab.on(node, "systemctl stop keepalived");
  await poll(`${standby} to take over`, 20, async () => expect(await holderOf(lab)).toBe(standby));
  for (const node of [third, holder]) await lab.on(node, "systemctl start keepalived");
  await isHealthy(lab);
});

test("a lone survivor holds the virtual IP after it has been recovered", async () => {
  await lab.kill("cp-1", "cp-3");
  await succeeds(lab, "restore", "--survivor", "cp-2");
  await poll("the API to respond", 30, async () => expect(await lab.request("/api/v1/nodes", 2_000)).toBe(200));
});

test("the recovery can be repeated, although the survivor is now the leader", async () => {
  await succeeds(lab, "restore", "--survivor", "cp-2");
  await poll("the API to respond", 30, async () => expect(await lab.request("/api/v1/nodes", 2_000)).toBe(200));
});
