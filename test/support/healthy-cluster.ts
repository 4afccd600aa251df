import type { EtcdFacts, Facts, Listed, MachineFacts } from "../../cli/lib/health/facts";
import { report } from "../../cli/lib/health/report";

export const now = Date.parse("2026-12-17T03:00:00Z");
export const day = 86_400_000;
export const controlPlanes = ["cp-1", "cp-2", "cp-3"];
export const listed: Listed[] = [
  ...controlPlanes.map((name, i): Listed => ({ name, role: "control-plane", address: `10.0.0.1${i + 1}` })),
  { name: "lb-1", role: "load-balancer", address: "10.0.0.8" },
  { name: "worker-1", role: "worker", address: "10.0.0.31" },
];
const members = controlPlanes.map((name, i) => ({
  id: `${i + 1}`,
  name,
  peer: `https://10.0.0.1${i + 1}:2380`,
  learner: false,
}));

/** A systemd unit that is active and enabled. */
export const unit = (name: string, more = {}) => ({
  name,
  loaded: "loaded",
  active: "active",
  enabled: "enabled",
  ours: false,
  ...more,
});

const kubelet = {
  file: "/var/lib/kubelet/pki/kubelet-client-current.pem",
  begins: now - 65 * day,
  expires: now + 310 * day,
};

const bare: MachineFacts = {
  units: [],
  images: {},
  loops: {},
  certificates: [kubelet],
  backends: [],
  disks: [{ path: "/", free: 50 * 1024 ** 3 }],
  swap: [],
  operations: [],
  whole: true,
};

const etcdOf = (id: string): EtcdFacts => ({
  id,
  leader: "3",
  version: "3.6.8",
  size: 25 * 1024 ** 2,
  inUse: 12 * 1024 ** 2,
  quota: 2 * 1024 ** 3,
  errors: [],
  healthy: true,
  members,
});

const controlPlane = (i: number): MachineFacts => ({
  ...bare,
  units: [unit("containerd"), unit("kubelet"), unit("kubeadm-ha-approve")],
  images: { "kube-apiserver": "registry.k8s.io/kube-apiserver:v1.36.3", etcd: "registry.k8s.io/etcd:3.6.8-0" },
  apiServer: { status: 200, seconds: 0.01, failed: [] },
  loops: { "kube-controller-manager": 200, "kube-scheduler": 200 },
  etcd: etcdOf(`${i + 1}`),
  backup: { error: "", saved: { at: now - i * 7_200_000, file: `cp-${i + 1}.tar.gz`, size: 3 * 1024 ** 2 } },
  certificates: [
    kubelet,
    { file: "/etc/kubernetes/pki/apiserver.crt", begins: now - 65 * day, expires: now + (300 + i) * day },
    { file: "/etc/kubernetes/pki/ca.crt", begins: now - 65 * day, expires: now + 3585 * day },
  ],
});

/**
 * Returns the data that `kubeadm-ha status` would collect from a healthy cluster. Each call returns a new object for
 * the test to modify.
 */
export function whole() {
  const machines: Record<string, MachineFacts> = {
    ...Object.fromEntries(controlPlanes.map((name, i) => [name, controlPlane(i)])),
    "lb-1": {
      ...bare,
      units: [unit("haproxy", { ours: true }), unit("nginx", { active: "inactive", enabled: "disabled" })],
      backends: controlPlanes.map((name) => ({ name, status: "UP", check: "L7OK" })),
    },
    "worker-1": { ...bare, units: [unit("containerd"), unit("kubelet")] },
  };
  const nodes = listed
    .filter(({ role }) => role !== "load-balancer")
    .map(({ name, role, address }) => ({
      name,
      address,
      controlPlane: role === "control-plane",
      version: "1.36.3",
      ready: true,
      conditions: [] as string[],
      schedulable: true,
    }));
  const api = {
    endpoint: "https://10.0.0.8:6443",
    milliseconds: 12,
    answered: "cp-2",
    leaders: { "controller-manager": "cp-1", scheduler: "cp-3" },
    nodes,
    dns: 2,
    begins: now - 165 * day,
    expires: now + 200 * day,
  };
  return { name: "prod", kubernetesVersion: "1.36.3", listed, api, machines, now };
}

export type Whole = ReturnType<typeof whole>;

/** Applies `change` to the data of a healthy cluster, and returns what `kubeadm-ha status` would report. */
export function found(change: (cluster: Whole) => void): { state: string; findings: string[]; facts: Facts } {
  const facts = structuredClone(whole());
  change(facts);
  const { state, findings } = report(facts);
  return { state, findings: findings.map((each) => `${each.on}: ${each.found}`), facts };
}

/** Simulates a failed machine: SSH fails, its Node is not ready, and the load balancer marks it as down. */
export function kill(facts: Whole, name: string): void {
  const why = "connect to host 10.0.0.12 port 22: No route to host";
  (facts as Facts).machines[name] = { unreachable: why };
  for (const node of facts.api.nodes)
    if (node.name === name) Object.assign(node, { ready: false, conditions: ["Kubelet stopped posting node status."] });
  for (const backend of facts.machines["lb-1"].backends) if (backend.name === name) backend.status = "DOWN";
}
