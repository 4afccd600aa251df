import { afterAll, beforeAll, expect, test } from "vitest";
import { isHealthy } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { drillScript } from "../support/cluster/pod-view";
import { trafficDuring } from "../support/cluster/traffic";
import { kubernetes } from "../support/place";
import { poll } from "../support/process";
import { restart } from "./cluster/failure";
import { holderOf, spreadsRequests } from "./colocated/virtual-ip";
import { isSettled } from "./interruptions/settled";
import { isOfVersion, provideVersions } from "./upgrade/versions";

// The life of a cluster whose load balancers run on its control-plane nodes.

const before = "1.36.8";
const lab = new Lab("colocated", "lab-three");

function list(names: string[]): void {
  lab.controlPlanes.splice(0, lab.controlPlanes.length, ...names);
  lab.configure({ machines: { controlPlanes: names.map((name) => lab.another(name, 10 + Number(name.slice(3)))) } });
}

const without = (node: string) => lab.controlPlanes.filter((name) => name !== node);

/** Runs an update during which no write may be lost, and one retry must fix every failed request. */
async function update(...args: string[]): Promise<void> {
  const { failed, lost } = await trafficDuring(lab, () => lab.up(...args), { again: true });
  expect({ failed, lost }).toEqual({ failed: [], lost: [] });
  await isSettled(lab);
  await isHealthy(lab);
}

beforeAll(async () => {
  await provideVersions(before);
  await lab.begin();
  lab.configure({ cluster: { kubernetesVersion: before } });
  await lab.up();
}, 3_600_000);
afterAll(() => lab.end());

spreadsRequests(lab);

test("slow health checks, as on a busy node, do not move the virtual IP", async () => {
  const holder = await holderOf(lab);
  const check = "/etc/keepalived/check-node.sh";
  await lab.on(holder, `sed -i.original '2i sleep 4; echo >>/run/kubeadm-ha-keepalived/slow' ${check}`);
  await poll("three slow checks", 40, () => lab.on(holder, "test $(wc -l </run/kubeadm-ha-keepalived/slow) -ge 3"));
  await lab.on(holder, `mv ${check}.original ${check}`);
  expect(await holderOf(lab)).toBe(holder);
});

test("if the holder dies, a different node takes over and keeps the virtual IP, and no write is lost", async () => {
  const victim = await holderOf(lab);
  let successor = "";
  const { lost } = await trafficDuring(lab, async () => {
    await lab.kill(victim);
    await poll("the API to respond", 30, async () => expect(await lab.request("/api/v1/nodes", 2_000)).toBe(200));
    successor = await poll("a single holder", 10, () => holderOf(lab, without(victim)));
    await restart(lab, victim);
  });
  expect(lost).toEqual([]);
  await isHealthy(lab);
  expect(await holderOf(lab)).toBe(successor);
});

test("replaces the holder with a machine at the same address", async () => {
  await update("--replace", await lab.urn(`machines-${await holderOf(lab)}`));
});

test("replaces the holder with a machine that has a new name and address", async () => {
  list([...without(await holderOf(lab)), "cp-4"]);
  await update();
});

test("scales to five nodes without moving the virtual IP", async () => {
  const holder = await holderOf(lab);
  list([...lab.controlPlanes, "cp-5", "cp-6"]);
  await update();
  expect(await holderOf(lab)).toBe(holder);
});

test("if the holder and one more node are cut off from the other three, only one of those holds the IP", async () => {
  const holder = await holderOf(lab);
  const [second, ...majority] = without(holder);
  const addresses = lab.configured.controlPlanes
    .filter(({ name }) => majority.includes(name))
    .map(({ address }) => address);
  await Promise.all([holder, second].map((node) => drillScript(lab, node, "fault", `link 120 ${addresses}`)));
  await poll("the majority to serve the API", 30, async () => {
    expect(majority).toContain(await holderOf(lab));
    expect(await lab.request("/api/v1/nodes", 2_000)).toBe(200);
  });
  for (const node of [holder, second]) await lab.on(node, "systemctl stop kubeadm-ha-drill");
  await isHealthy(lab);
  expect(majority).toContain(await holderOf(lab));
});

test("scales back to three nodes by removing the holder and one more node", async () => {
  list(without(await holderOf(lab)).slice(1));
  await update();
});

test("upgrades Kubernetes without moving the virtual IP", async () => {
  const holder = await holderOf(lab);
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  await update();
  await isOfVersion(lab, kubernetes);
  expect(await holderOf(lab)).toBe(holder);
});
