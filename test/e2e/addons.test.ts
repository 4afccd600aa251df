import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { flannelManifest } from "../../components/network/flannel/flannel";
import { isHealthy } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { flannelImage, kubernetes, root } from "../support/place";
import { installsCharts } from "./addons/charts";
import { configMap, deployment, job, serviceProxy, widgets, workload, yaml } from "./addons/manifests";
import { readyNodes } from "./cluster/kubernetes";
import { startedDuring } from "./maintenance/processes";
import { provideVersions } from "./upgrade/versions";

// A cluster without kube-proxy, whose pod network and Services come from add-ons.

const before = "1.36.8";
const lab = new Lab("addons");
const scratch = mkdtempSync(join(tmpdir(), "addons-"));
const served = yaml(...widgets);
const server = createServer((_, response) => response.end(served));
const sha256 = createHash("sha256").update(served).digest("hex").toUpperCase();
const url = () => `http://${lab.gateway}:${(server.address() as AddressInfo).port}/widgets.yaml`;
let network: object[];

const list = (...addons: object[]) => lab.configure({ cluster: { addons: [...network, ...addons] } });
const exists = async (...what: string[]) =>
  (await lab.kubectl(["get", "--ignore-not-found", "-o", "name", ...what])) !== "";
const hasKubeProxy = () => exists("-n", "kube-system", "daemonset/kube-proxy", "configmap/kube-proxy");

async function failure(): Promise<string> {
  const { status, output } = await lab.pulumi("up", "--yes", "--skip-preview");
  expect(status, output).not.toBe(0);
  return output;
}

beforeAll(async () => {
  await provideVersions(before);
  await lab.begin();
  const endpoint = `${lab.configured.loadBalancers[0].address}:6443`;
  const file = join(scratch, "flannel.yaml");
  writeFileSync(file, flannelManifest({ podCidr: "10.244.0.0/16", image: flannelImage, endpoint }));
  network = [
    { name: "services", manifest: serviceProxy(lab, endpoint, before), prune: true },
    { name: "flannel", file: relative(join(root, "stacks"), file), cni: true },
  ];
  const ownNetwork = { networkPolicy: undefined, kubeProxy: { enabled: false } };
  lab.configure({ cluster: { kubernetesVersion: `v${before}`, ...ownNetwork, schedulable: true } });
}, 3_600_000);
afterAll(async () => {
  server.close();
  await lab.end();
  rmSync(scratch, { recursive: true });
});

test("one update creates the cluster, waits for every add-on, and verifies the network", async () => {
  list({ name: "web", manifest: yaml(deployment(), job("migrate", "true")) });
  expect(await lab.up()).toContain("pod traffic and cluster DNS work on 3 nodes");
  expect((await lab.get("deployment/web")).status.availableReplicas).toBe(1);
  expect((await lab.get("job/migrate")).status.succeeded).toBe(1);
  expect(await hasKubeProxy()).toBe(false);
  await isHealthy(lab);
  await lab.up("--expect-no-changes");
});

test("a workload that does not start fails the update, and reverting the change repairs it", async () => {
  const undo = list({ name: "web", manifest: yaml(deployment("missing:1")), timeoutSeconds: 15 });
  expect(await failure()).toMatch(/waited .* Deployment default\/web of the add-on web/);
  undo();
  await lab.up();
  expect((await lab.get("deployment/web")).spec.template.spec.containers[0].image).toBe(flannelImage);
});

test("a failed Job or an invalid object stops the list, and the error shows no secret", async () => {
  const later = { name: "later", manifest: yaml(configMap("later")) };
  list({ name: "bad", manifest: yaml(job("broken", "false")) }, later);
  expect(await failure()).toContain("the Job default/broken of the add-on bad has failed");
  list({ name: "bad", manifest: yaml({ ...configMap("bad"), date: {} }) }, later);
  expect(await failure()).toMatch(/rejected the add-on bad: .*\.date/);
  list({ name: "bad", manifest: yaml({ ...configMap("bad"), kind: "Secret", data: { pin: 918273645 } }) }, later);
  const output = await failure();
  expect(output).toContain("rejected the add-on bad");
  expect(output + (await lab.pulumi("stack", "export")).stdout).not.toContain("918273645");
  expect(await exists("configmap/later")).toBe(false);
});

installsCharts(lab, list, failure);

test("a URL is applied only if its checksum matches, and a removed add-on keeps its objects", async () => {
  await once(server.listen(0, lab.gateway), "listening");
  list({ name: "widgets", url: url(), sha256: "a".repeat(64) });
  expect(await failure()).toContain(`has the SHA-256 ${sha256.toLowerCase()}`);
  expect(await exists("namespace/widgets")).toBe(false);
  const maps = { name: "maps", manifest: yaml(configMap("a"), configMap("b")), prune: true };
  list({ name: "widgets", url: url(), sha256, prune: true }, maps);
  expect(await startedDuring(lab, () => lab.up())).toEqual([]);
  expect(await exists("-n", "widgets", "widget/one")).toBe(true);
  expect(await exists("deployment/web")).toBe(true);
});

test("prune deletes removed objects, but not the objects of a renamed add-on", async () => {
  const { uid } = (await lab.get("configmap/a")).metadata;
  list({ name: "renamed", manifest: yaml(configMap("a", "2")), prune: true });
  await lab.up();
  expect(await lab.get("configmap/a")).toMatchObject({ metadata: { uid }, data: { value: "2" } });
  expect(
    await exists("configmap/b", "namespace/widgets", "crd/widgets.example.com", "clusterrole/widgets:read only"),
  ).toBe(false);
});

test("an unreachable node neither hides a broken DaemonSet nor blocks a working DaemonSet", async () => {
  await lab.lose("cp-1");
  const unknown = "--for=condition=Ready=Unknown";
  await lab.kubectl(["wait", unknown, "--timeout=180s", "node/cp-1"], { deadline: 190 });
  const agent = (image: string, spec: object, timeoutSeconds = 120) => {
    const pod = { ...deployment(image).spec.template.spec, tolerations: [{ operator: "Exists" }], ...spec };
    return { name: "agent", manifest: yaml(workload("DaemonSet", { name: "agent" }, pod)), timeoutSeconds };
  };
  const undo = list(agent("missing:1", { nodeSelector: { "kubernetes.io/hostname": "cp-2" } }, 15));
  expect(await failure()).toMatch(/waited .* DaemonSet default\/agent/);
  list(agent(flannelImage, {}));
  expect(await lab.up()).not.toContain("old pods");
  expect((await lab.get("daemonset/agent")).status).toMatchObject({ desiredNumberScheduled: 3, numberReady: 2 });
  list(agent(flannelImage, { hostname: "changed" }));
  expect(await lab.up()).toContain("the DaemonSet default/agent keeps some of its old pods");
  undo();
});

test("one update replaces a lost first node and adds a worker, and keeps a CNI's taint", async () => {
  const taint = { key: "node.cilium.io/agent-not-ready", effect: "PreferNoSchedule" };
  await lab.kubectl(["taint", "node", "cp-2", `${taint.key}:${taint.effect}`]);
  lab.controlPlanes.splice(0, 1, "cp-4");
  lab.workers.push("worker-1");
  const controlPlanes = [lab.another("cp-4", 14), ...lab.configured.controlPlanes.slice(1)];
  lab.configure({
    machines: { controlPlanes, workerPools: [{ name: "general", machines: [lab.another("worker-1", 31)] }] },
  });
  expect(await lab.up()).toContain("pod traffic and cluster DNS work on 4 nodes");
  expect(await readyNodes(lab)).toHaveLength(4);
  expect((await lab.get("node/cp-2")).spec.taints).toEqual([taint]);
});

test("an upgrade does not install kube-proxy", async () => {
  lab.configure({ cluster: { kubernetesVersion: kubernetes } });
  await lab.up();
  expect((await lab.get("node/worker-1")).status.nodeInfo.kubeletVersion).toBe(`v${kubernetes}`);
  expect(await hasKubeProxy()).toBe(false);
  await isHealthy(lab);
});

test("kube-proxy can be enabled and disabled again", async () => {
  const undo = lab.configure({ cluster: { kubeProxy: {} } });
  await lab.up();
  expect((await lab.get("-n", "kube-system", "daemonset/kube-proxy")).status.numberReady).toBe(4);
  undo();
  expect(await lab.up()).toContain("kube-proxy was removed");
  expect(await hasKubeProxy()).toBe(false);
});

test("removing the whole list still prunes, and keeps the CNI", async () => {
  lab.configure({ cluster: { addons: undefined, cni: "none" } });
  await lab.up();
  expect(await exists("configmap/a")).toBe(false);
  expect(await exists("-n", "kube-flannel", "daemonset/flannel")).toBe(true);
  await lab.up("--expect-no-changes");
});
