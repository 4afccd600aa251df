import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newAuthority } from "../support/authority";
import { command, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { configMap, yaml } from "./addons/manifests";
import { startedDuring } from "./maintenance/processes";
import { provideMachines } from "./static-up/machines";

// Settings and files that users bring to their own machines.

const lab = new Lab("node-settings");
const gpu = `version = 3
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.gpu]
  runtime_type = 'io.containerd.runc.v2'
`;
const dropIn = (machine: string, input: string) =>
  lab.on(machine, "mkdir -p /etc/containerd/conf.d; cat >/etc/containerd/conf.d/99-gpu.toml", { input });
const runtimes = async (node: string) => (await lab.get(`node/${node}`)).status.runtimeHandlers.map(({ name }) => name);
const kubeletOf = async (node: string) =>
  JSON.parse(await lab.kubectl(["get", "--raw", `/api/v1/nodes/${node}/proxy/configz`])).kubeletconfig;
let created: string;

/** Changes the pool `storage`, which has worker-1. */
function editPool(change: object): () => void {
  const [storage, general] = lab.configured.workerPools;
  return lab.configure({ machines: { workerPools: [{ ...storage, ...change }, general] } });
}

async function nodesWith(program: string): Promise<string[]> {
  const nodes = [...lab.machines].sort();
  const found = await Promise.all(nodes.map((node) => lab.on(node, `command -v ${program} || true`)));
  return nodes.filter((_, i) => found[i] !== "");
}

beforeAll(async () => {
  await lab.begin();
  const workers = [lab.another("worker-1", 21), lab.another("worker-2", 22)];
  const provide = await provideMachines(lab, []);
  const kubelet = { maxPods: 42, systemReserved: { memory: "100Mi" } };
  const workerPools = [
    { name: "storage", kubelet, extraPackages: ["lsscsi"], machines: [await provide(workers[0])] },
    { name: "general", machines: [await provide(workers[1])] },
  ];
  lab.workers.push("worker-1", "worker-2");
  await dropIn("cp-1", gpu);
  await dropIn("cp-2", "not TOML");
  lab.configure({
    machines: { workerPools },
    authorities: { cluster: await newAuthority({ days: 3650 }) },
    cluster: {
      apiServer: { extraArgs: { "enable-admission-plugins": "DenyServiceExternalIPs" } },
      kubeProxy: { ...(lab.config.cluster.kubeProxy as object), metricsBindAddress: "0.0.0.0", ipvs: {} },
    },
  });
  created = await lab.up();
});
afterAll(() => lab.end());

test("containerd loads a drop-in file, and an invalid file causes only a warning", async () => {
  expect(await runtimes("cp-1")).toContain("gpu");
  expect(created).toContain("containerd on cp-2 ignores /etc/containerd/conf.d");
});

test("NodeRestriction stays enabled next to a user's admission plugin", async () => {
  const label = "kubectl --kubeconfig /etc/kubernetes/kubelet.conf label node cp-1 node-restriction.kubernetes.io/a=b";
  await expect(lab.on("cp-1", label)).rejects.toThrow("is not allowed to modify labels");
});

test("kube-proxy serves metrics on every address, and an unused setting causes a warning", async () => {
  expect(await lab.on("cp-2", `curl -fsS http://${lab.configured.controlPlanes[0].address}:10249/proxyMode`)).toBe(
    "nftables",
  );
  expect(created).toContain("cluster.kubeProxy.ipvs: has no effect");
});

test("a worker joins with the kubelet settings and the packages of its pool", async () => {
  expect(await kubeletOf("worker-1")).toMatchObject({ maxPods: 42, systemReserved: { memory: "100Mi" } });
  expect(created).not.toContain("changes to apply on worker-1");
  for (const node of ["worker-2", "cp-1"]) expect((await kubeletOf(node)).maxPods).toBe(110);
  expect(await nodesWith("lsscsi")).toEqual(["worker-1"]);
});

test("a pool's new kubelet settings restart only its kubelets", async () => {
  editPool({ kubelet: { maxPods: 43, evictionHard: { "memory.available": "50Mi" } } });
  expect(await startedDuring(lab, () => lab.up())).toEqual(["worker-1 kubelet"]);
  const { maxPods, evictionHard, systemReserved } = await kubeletOf("worker-1");
  expect([maxPods, systemReserved]).toEqual([43, undefined]);
  expect(evictionHard).toMatchObject({ ...(await kubeletOf("worker-2")).evictionHard, "memory.available": "50Mi" });
  await isHealthy(lab);
});

test("repair restores a pool's kubelet settings after a manual edit", async () => {
  await lab.on("worker-1", "sed -i 's/^maxPods: 43/maxPods: 110/' /var/lib/kubelet/config.yaml");
  expect((await command(lab, "repair")).output).toMatch(/worker-1.*\/var\/lib\/kubelet\/config.yaml/s);
  await succeeds(lab, "repair", "--yes");
  expect((await kubeletOf("worker-1")).maxPods).toBe(43);
});

test("running nodes get a package without a restart, after check and the update have named a wrong name", async () => {
  // apt would read this name as a regular expression that matches the package libacl1-dev.
  const undo = editPool({ extraPackages: ["libacl1.dev"] });
  expect((await command(lab, "check")).output).toMatch(/worker-1, and not available .*: libacl1\.dev/);
  expect((await lab.pulumi("up", "--yes", "--skip-preview")).output).toContain(
    "cannot install libacl1.dev on worker-1",
  );
  expect(await lab.on("worker-1", "dpkg --get-selections")).not.toContain("libacl1-dev");
  undo();
  // No package has the name awk, but mawk provides it.
  lab.configure({
    cluster: { install: { ...(lab.config.cluster.install as object), extraPackages: ["tree", "awk"] } },
  });
  expect((await command(lab, "check")).output).not.toContain("not installed");
  expect(await startedDuring(lab, () => lab.up())).toEqual([]);
  expect(await nodesWith("tree")).toEqual([...lab.controlPlanes, ...lab.workers]);
});

test("a CA with Windows line endings changes nothing", async () => {
  lab.configure({ authorities: JSON.parse(JSON.stringify(lab.config.authorities).replaceAll("\\n", "\\r\\n")) });
  await lab.up("--expect-no-changes");
});

test("a rollout changes the CPU manager, keeps eviction defaults, and reports an edited config.toml", async () => {
  // Earlier versions installed a CA with the line endings that it had in the configuration.
  const ca = "/etc/kubernetes/pki/ca.crt";
  await lab.on("cp-1", `sed -i '$!s/$/\\r/' ${ca}; sha256sum ${ca} | cut -c1-64 >/var/lib/kubeadm-ha/member`);
  await dropIn("cp-3", gpu);
  await lab.on("cp-3", "echo '  NoNewKeyring = true' >>/etc/containerd/config.toml");
  const evictionHard = { "nodefs.available": "1%", "imagefs.available": "1%" };
  const kubelet = {
    ...(lab.config.cluster.kubelet as object),
    evictionHard,
    cpuManagerPolicy: "static",
    kubeReserved: { cpu: "100m" },
  };
  lab.configure({ cluster: { kubelet } });
  const updated = await lab.up();
  expect(updated).toContain("config.toml on cp-3 had manual changes");
  expect(updated).not.toContain("config.toml on cp-2 had manual changes");
  expect(await lab.on("cp-3", "cat /etc/containerd/config.toml.edited-*")).toContain("NoNewKeyring");
  expect(await lab.on("cp-3", "containerd config dump")).toContain("runtimes.gpu");
  expect(await kubeletOf("cp-1")).toMatchObject({
    cpuManagerPolicy: "static",
    evictionHard: { ...evictionHard, "memory.available": "100Mi", "nodefs.inodesFree": "5%" },
  });
  expect(await kubeletOf("worker-1")).toMatchObject({
    maxPods: 43,
    cpuManagerPolicy: "static",
    evictionHard: { ...evictionHard, "memory.available": "50Mi" },
  });
  await isHealthy(lab);
});

test("a pool without its own settings returns to the cluster's", async () => {
  editPool({ kubelet: undefined });
  expect(await startedDuring(lab, () => lab.up())).toEqual(["worker-1 kubelet"]);
  expect((await kubeletOf("worker-1")).maxPods).toBe(110);
});

test("a second CNI is refused while flannel runs", async () => {
  const undo = lab.configure({
    cluster: { networkPolicy: undefined, addons: [{ name: "other", cni: true, manifest: yaml(configMap("other")) }] },
  });
  expect((await lab.pulumi("up", "--yes", "--skip-preview")).output).toContain("the cluster already runs flannel");
  undo();
});

test("a reset removes the state of Cilium and Calico, and nothing else", async () => {
  await lab.on("cp-1", readFileSync(join(__dirname, "addons/leftovers.sh"), "utf8"));
  const { status, output } = await lab.pulumi("destroy", "--yes", "--skip-preview");
  expect(status, output).toBe(0);
  const state = await lab.on(
    "cp-1",
    "ip link; ip rule; ip route show table all; iptables-save; nft list tables; ls /run /var/lib; find /etc/cni /srv /opt -xdev",
  );
  expect(state).not.toMatch(/cilium|cali(?!bration)|lxc0|(lookup|table) 2004|198\.51\.100/i);
  for (const kept of ["lxcbr0", "203.0.113.0/24", "calibration", "/srv/mounted/kept", "99-kept.conf", "lookup main"])
    expect(state).toContain(kept);
});
