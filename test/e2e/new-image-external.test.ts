import { afterAll, beforeAll, expect, test } from "vitest";
import { trafficDuring } from "../support/cluster/traffic";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { VmLab } from "./new-image/vm-lab";

// External etcd and two load balancer machines from VirtualMachines: a failed roll, and a lost machine.

const lab = new VmLab("new-image-external");

beforeAll(async () => {
  await lab.begin();
  lab.etcdMachines.push("etcd-1", "etcd-2", "etcd-3");
  lab.loadBalancers.push("lb-2");
  const list = (names: string[], first: number) => names.map((name, i) => lab.another(name, first + i));
  lab.configure({ machines: { etcd: list(lab.etcdMachines, 31), loadBalancers: list(lab.loadBalancers, 41) } });
  lab.configure({ cluster: { loadBalancer: { virtualAddress: lab.another("", 10).address } } });
  lab.edit();
  await lab.up();
});
afterAll(() => lab.end());

async function expectService(cause) {
  expect(await trafficDuring(lab, cause, { again: true })).toMatchObject({ lost: [], failed: [] });
  await hasVoters(lab, lab.etcdMachines);
  await poll("status to report a healthy cluster", 120, () => lab.cli("status"));
}

test("a broken image stops the roll at its first machine, and the revert replaces only that machine", () =>
  expectService(async () => {
    lab.edit({ revision: 1, cloudInit: "runcmd: [exit 1]" });
    const { status, output } = await lab.startCli("replace", "--yes").ended;
    expect(status, output).toBe(1);
    expect(output).toContain("cloud-init on etcd-1 failed");
    expect(output).toContain("Not started: etcd-2, etcd-3, cp-1, cp-2, cp-3, lb-1, lb-2.");
    lab.edit({ revision: 0, cloudInit: undefined });
    expect(await lab.cli("replace", "--yes")).toMatch(/^Replaced etcd-1\.$/m);
  }));

test("a lost machine is replaced first, and then both load balancers", async () => {
  await lab.lose("etcd-3");
  await poll("etcd to have a leader", 60, () => lab.etcd("etcd-1", "endpoint", "health"));
  await poll("the API to be ready", 60, async () => expect(await lab.request("/readyz", 5000)).toBe(200));
  lab.edit({ system: "debian-13" });
  expect(await lab.cli("replace", "lb-2", "etcd-2", "etcd-3")).toMatch(/^1\. etcd-3\n2\. etcd-2\n3\. lb-2\n/);
  await lab.cli("replace", "etcd-3", "--yes");
  await expectService(() => lab.cli("replace", "lb-1", "lb-2", "--yes"));
  expect(await lab.readSystems()).toEqual([12, 12, 12, 13, 13, 12, 12, 13]);
});
