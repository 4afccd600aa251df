import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Any } from "../support/cluster/lab";
import { poll } from "../support/process";
import { hasVoters } from "./cluster/members";
import { readServers, startRequests } from "./node-local/proxies";
import { moveToSubnet, startRouter } from "./node-local/subnets";
import { type Project, Site } from "./recovery/site";

// A cluster without a shared address: three control-plane nodes in three routed subnets, and a worker.

const site = new Site("node-local");
const { lab } = site;
const worker = "worker-1";
const addresses = new Map<string, string>();
let project: Project;
let ownHaproxy: string;

async function create(hosts: Record<string, number>): Promise<Any[]> {
  const machines = await site.create(hosts);
  for (const { name, address } of machines) {
    addresses.set(name, address);
    await moveToSubnet(lab, name, address);
  }
  return machines;
}

const expectedServers = () => lab.controlPlanes.map((name) => `${name} ${addresses.get(name)}`).sort();
const hasCurrentList = async (node: string) => expect((await readServers(lab, node)).sort()).toEqual(expectedServers());
const describeOwnHaproxy = () =>
  lab.on(
    worker,
    "systemctl show -p MainPID -p UnitFileState haproxy; cat /etc/haproxy/haproxy.cfg; curl -sf localhost:8404",
  );

async function powerOn(machine: string): Promise<void> {
  await lab.engine("container", "start", lab.container(machine));
  await poll(`${machine} to boot`, 60, () => lab.on(machine, "test -d /run/sshd"));
}

async function replace(old: string, name: string, host: number, prepare?: () => Promise<unknown>): Promise<string> {
  const [machine] = await create({ [name]: host });
  await prepare?.();
  project.edit(({ machines: { controlPlanes } }) => {
    controlPlanes[controlPlanes.findIndex((each) => each.name === old)] = machine;
  });
  const plan = await project.run("pulumi preview --json --show-sames | kubeadm-ha plan");
  const output = await project.run("pulumi up --skip-preview");
  await site.trust(project);
  await lab.on(old, "test ! -e /etc/kubeadm-ha/api-proxy && ! pgrep -f api-prox[y]/ && test ! -e /var/lib/kubeadm-ha");
  await site.lose(old);
  await hasVoters(lab, lab.controlPlanes);
  for (const node of lab.controlPlanes) await hasCurrentList(node);
  expect(output).not.toMatch(new RegExp(`${worker}\\S* (creat|updat|replac|delet)`));
  return plan + output;
}

beforeAll(async () => {
  await site.begin([worker, ...[1, 2, 3, 4, 5, 6].map((number) => `cp-${number}`)]);
  await startRouter(lab, "bystander", site.local("192.0.2."));
  await create({ "cp-1": 11, "cp-2": 72, "cp-3": 133, [worker]: 91 });
  const frontend =
    "frontend ingress\n  mode http\n  bind :8404\n  http-request return status 200 content-type text/plain string own\n";
  await lab.on(worker, "cat >>/etc/haproxy/haproxy.cfg; systemctl enable --quiet --now haproxy", { input: frontend });
  ownHaproxy = await describeOwnHaproxy();
  project = site.project();
  await site.createCluster(project, "--workers 192.0.2.91", {}, [11, 72, 133]);
  await project.run("kubeadm-ha backup");
  copyFileSync(site.s3.objects("prod").at(-1), join(site.home, "first.tar.gz.age"));
});
afterAll(() => site.end());

test("init without a virtual IP creates a healthy cluster across routed subnets", async () => {
  expect(await lab.on(worker, `ip route get ${addresses.get("cp-1")}`)).toContain(site.local("via 192.0.2.126"));
  expect(await lab.on(worker, "grep server: /etc/kubernetes/kubelet.conf")).toContain("https://127.0.0.1:7445");
  expect(await project.isHealthy()).toMatch(/^node proxies +3 of 3 API servers up on 4 nodes$/m);
  await project.run("kubeadm-ha check; pulumi preview --expect-no-changes");
  expect(await project.run("kubeadm-ha picture")).toMatch(/127\.0\.0\.1:7445.*on every node/s);
});

test("the worker's own HAProxy is unchanged", async () => {
  expect(await describeOwnHaproxy()).toBe(ownHaproxy);
});

test("after a control-plane node loses power, every other node reaches the API within 2 s and stays Ready", async () => {
  const { machines } = JSON.parse((await project.try("kubeadm-ha status --json")).stdout);
  const victim = machines.find(({ etcd }) => etcd === "follower").name;
  const survivors = lab.machines.filter((name) => name !== victim);
  const kubectl = (args: string) =>
    project.run(`kubectl --kubeconfig kubeconfig.yaml --context kubeadm-ha-admin@prod/${survivors[0]} ${args}`);
  const ready = `-o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].lastTransitionTime}'`;
  await project.run("kubeadm-ha kubeconfig");
  const since = await kubectl(`get nodes ${survivors.join(" ")} ${ready}`);
  const stops = await Promise.all(survivors.map((node) => startRequests(lab, node)));
  await lab.kill(victim);
  // The other Nodes would have lost their leases by the time the victim's Node has.
  await kubectl(`wait node/${victim} --for=condition=Ready=Unknown --timeout=150s`);
  const gaps = await Promise.all(stops.map((stop) => stop()));
  console.log(
    `longest gaps after ${victim} lost power: ${survivors.map((node, i) => `${node} ${gaps[i].toFixed(2)} s`)}`,
  );
  expect(Math.max(...gaps)).toBeLessThan(2);
  expect(await kubectl(`get nodes ${survivors.join(" ")} ${ready}`)).toBe(since);

  const { state, endpoint, findings } = JSON.parse((await project.try("kubeadm-ha status --json")).stdout);
  expect({ state, findings }).toMatchObject({ state: "degraded", findings: [{ on: victim, kind: "machine-down" }] });
  expect(endpoint).toMatchObject({ ready: true, answered: expect.toBeOneOf(survivors) });
  await powerOn(victim);
  await project.isHealthy();
});

test("status names a stopped proxy and an edited configuration, and repair fixes both", async () => {
  await lab.on(worker, "systemctl stop kubeadm-ha-api-proxy; echo broken >/etc/kubeadm-ha/api-proxy/haproxy.cfg");
  const { output } = await project.try("kubeadm-ha status");
  expect(output).toContain(`${worker}: kubeadm-ha-api-proxy is stopped`);
  expect(output).toContain("/etc/kubeadm-ha/api-proxy/haproxy.cfg differs");
  await project.run("kubeadm-ha repair --yes");
  await project.isHealthy();
});

test("status names a list without any current server, and its advice repairs the list", async () => {
  const list = site.local("backend control-planes\n  server gone 192.0.2.50:6443\n");
  await lab.on(worker, "cat >/etc/kubeadm-ha/api-proxy/servers.cfg; systemctl restart kubeadm-ha-api-proxy", {
    input: list,
  });
  const { output } = await project.try("kubeadm-ha status");
  const [, advice] = /worker-1: the proxy's list of API servers is outdated.*?'(kubeadm-ha repair.*?)'/s.exec(output);
  await project.run(advice);
  await hasCurrentList(worker);
  await project.isHealthy();
});

test("a replacement installs HAProxy where it is missing, and updates every list without a step for the worker", async () => {
  const printed = await replace("cp-1", "cp-4", 74, () => lab.on("cp-4", "dpkg --purge haproxy"));
  expect(printed).toContain("Send the new list of API servers");
  expect(printed).toContain("the exported kubeconfig gets a new server");
  await hasCurrentList(worker);
  await lab.on("cp-4", "! systemctl is-enabled --quiet haproxy && ! systemctl is-active --quiet haproxy");
  await project.run("kubeadm-ha kubeconfig; kubectl --kubeconfig kubeconfig.yaml get nodes");
  expect(await describeOwnHaproxy()).toBe(ownHaproxy);
});

test("a worker that is off does not block a replacement, and repairs its list when it returns", async () => {
  await lab.kill(worker);
  expect(await replace("cp-2", "cp-5", 135)).toContain(`${worker} is unreachable`);
  await powerOn(worker);
  await poll("the worker to update its list", 90, () => hasCurrentList(worker));
  await project.isHealthy();
});

test("the worker stays healthy after the last original control-plane node is replaced", async () => {
  await replace("cp-3", "cp-6", 16);
  await hasCurrentList(worker);
  await project.isHealthy();
});

test("a backup from before the replacements is restored, and no node returns to its list", async () => {
  await lab.kubectl(["delete", "secret", "early"]);
  await project.run("kubeadm-ha restore ~/first.tar.gz.age --backup-key ~/backup.key --yes");
  await site.hasItsSecret();
  for (const node of lab.machines) {
    await lab.on(node, "systemctl start kubeadm-ha-fence");
    await hasCurrentList(node);
  }
  await project.isHealthy();
  await project.run("pulumi preview --expect-no-changes");
});
