import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newAuthority } from "../support/authority";
import { isHealthy } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { configMap, yaml } from "./addons/manifests";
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

beforeAll(async () => {
  await lab.begin();
  await provideMachines(lab, []);
  await dropIn("cp-1", gpu);
  await dropIn("cp-2", "not TOML");
  lab.configure({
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
  expect(await lab.up()).toContain("config.toml on cp-3 had manual changes");
  expect(await lab.on("cp-3", "cat /etc/containerd/config.toml.edited-*")).toContain("NoNewKeyring");
  expect(await lab.on("cp-3", "containerd config dump")).toContain("runtimes.gpu");
  expect(await kubeletOf("cp-1")).toMatchObject({
    cpuManagerPolicy: "static",
    evictionHard: { ...evictionHard, "memory.available": "100Mi", "nodefs.inodesFree": "5%" },
  });
  await isHealthy(lab);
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
