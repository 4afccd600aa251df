// The objects on which the Go templates are evaluated. Every field that a template reads has a visible effect here.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ApiServer } from "../../support/cluster/api-server";
import { output } from "../../support/process";

const time = "2026-01-02T03:04:05Z";
const system = "kube-system";

const object = (kind, name, metadata = {}, rest = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name, ...metadata },
  ...rest,
});
const owner = (kind, name) => ({
  ownerReferences: [{ apiVersion: "v1", kind, name, uid: `of-${name}`, controller: true }],
});
const ready = (status, message) => ({ type: "Ready", status, message });
const container = (state, isReady = false) => [
  { name: "main", image: "a:1", imageID: "", restartCount: 0, ready: isReady, state },
];
const running = {
  phase: "Running",
  conditions: [ready("True")],
  containerStatuses: container({ running: { startedAt: time } }, true),
};
const pod = (namespace, name, metadata, spec, status) =>
  object(
    "Pod",
    name,
    { namespace, ...metadata },
    { spec: { serviceAccountName: "default", containers: [{ name: "main", image: "a:1" }], ...spec }, status },
  );
const configMap = (name, data) => object("ConfigMap", name, { namespace: system }, { data });
const secret = (name, type, stringData, metadata = {}) =>
  object("Secret", name, { namespace: system, ...metadata }, { type, stringData });
const warning = (namespace, name, message) =>
  object("Event", `${name}.1`, { namespace }, { involvedObject: { namespace, name }, type: "Warning", message });

const nodes = [
  object(
    "Node",
    "cp-1",
    {
      labels: { "node-role.kubernetes.io/control-plane": "" },
      annotations: { "kubeadm-ha/taints": "a", "flannel.alpha.coreos.com/public-ip": "10.0.0.1" },
    },
    {
      spec: {
        providerID: "cloud://1",
        podCIDRs: ["10.244.0.0/24"],
        taints: [{ key: "a", value: "b", effect: "NoSchedule" }],
      },
      status: {
        addresses: [
          { type: "Hostname", address: "cp-1" },
          { type: "InternalIP", address: "10.0.0.1" },
        ],
        conditions: [{ type: "DiskPressure", status: "False" }, ready("True")],
        nodeInfo: { kubeletVersion: "v1.37.2", containerRuntimeVersion: "containerd://2.3.7" },
      },
    },
  ),
  object(
    "Node",
    "w-1",
    { labels: { "kubeadm-ha/pool": "general" }, annotations: { "kubeadm-ha/leaving": "true" } },
    {
      spec: { taints: [{ key: "node.cloudprovider.kubernetes.io/uninitialized", effect: "NoSchedule" }] },
      status: {
        conditions: [ready("False", "no CNI")],
        nodeInfo: { kubeletVersion: "v1.36.0", containerRuntimeVersion: "containerd://1.7.0" },
      },
    },
  ),
];

const token = { name: "token", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } };
const proxy = {
  labels: { "k8s-app": "kube-proxy", "controller-revision-hash": "r1" },
  ...owner("DaemonSet", "kube-proxy"),
};
const waiting = (message) => container({ waiting: { message } });

const pods = [
  pod(
    system,
    "kube-apiserver-cp-1",
    { labels: { component: "kube-apiserver" }, ...owner("Node", "cp-1") },
    { nodeName: "cp-1" },
  ),
  pod(
    system,
    "kube-proxy-a",
    proxy,
    { nodeName: "cp-1", hostNetwork: true, volumes: [token] },
    { ...running, startTime: time },
  ),
  pod(system, "kube-proxy-b", proxy, { nodeName: "w-1", volumes: [token] }),
  pod(
    system,
    "coredns-a",
    owner("DaemonSet", "coredns-local"),
    { nodeName: "cp-1" },
    { containerStatuses: container({ running: { startedAt: time } }) },
  ),
  pod("default", "web", owner("ReplicaSet", "web"), {
    nodeName: "cp-1",
    volumes: [token, { name: "cache", emptyDir: {} }],
  }),
  pod(
    "default",
    "trusting",
    {},
    { nodeName: "w-1", volumes: [{ name: "ca", configMap: { name: "kube-root-ca.crt" } }] },
  ),
  pod(
    "default",
    "stuck",
    { labels: { app: "stuck" } },
    { initContainers: [{ name: "init", image: "a:1" }] },
    {
      initContainerStatuses: [{ ...waiting("no init image")[0], name: "init" }],
      containerStatuses: waiting("no image"),
      conditions: [ready("False", "not ready"), { type: "PodScheduled", status: "True", message: "scheduled" }],
    },
  ),
  pod(
    "kube-flannel",
    "network-check-w-1",
    { labels: { app: "kubeadm-ha-network-check" } },
    { nodeName: "w-1", restartPolicy: "Never" },
    { phase: "Failed", podIPs: [{ ip: "10.244.1.2" }], containerStatuses: container({ terminated: { exitCode: 3 } }) },
  ),
];

const labelled = { labels: { "kubeadm-ha/kubeconfig": "true" } };
const binding = (kind, name, metadata) => ({
  ...object(kind, name, { ...labelled, ...metadata }, { roleRef: { kind: "ClusterRole", name: "view" } }),
  apiVersion: "rbac.authorization.k8s.io/v1",
});
const serviceAccountToken = (name, text) =>
  secret(
    name,
    "kubernetes.io/service-account-token",
    { token: text },
    { annotations: { "kubernetes.io/service-account.name": "default" } },
  );
const bootstrapToken = (id, description) =>
  secret(`bootstrap-token-${id}`, "bootstrap.kubernetes.io/token", { description });

const others = [
  configMap("kubeadm-ha-nodes", { nodes: "cp-1 10.0.0.1", former: "cp-0", removed: "w-0" }),
  configMap("kubeadm-ha-settled", { nodes: "cp-1|a|b" }),
  configMap("kube-proxy", { a: "b" }),
  warning(system, "coredns-local", "denied"),
  warning("kube-flannel", "network-check-w-1", "no sandbox"),
  binding("ClusterRoleBinding", "everywhere"),
  binding("RoleBinding", "here", { namespace: "default" }),
  bootstrapToken("upload", "Proxy for managing TTL for the kubeadm-certs secret"),
  bootstrapToken("users", "a token of the user"),
  serviceAccountToken("old-token", "old.claims.signature"),
  object("ServiceAccount", "default", { namespace: "kube-public" }),
  {
    ...object("ControllerRevision", "kube-proxy-r1", { namespace: system, ...proxy }, { revision: 1, data: {} }),
    apiVersion: "apps/v1",
  },
  {
    ...object("DaemonSet", "kube-proxy", { namespace: system }),
    apiVersion: "apps/v1",
    spec: {
      selector: { matchLabels: { "k8s-app": "kube-proxy" } },
      template: {
        metadata: { labels: { "k8s-app": "kube-proxy" } },
        spec: { containers: [{ name: "main", image: "a:1" }] },
      },
    },
    status: { desiredNumberScheduled: 2, currentNumberScheduled: 2, numberMisscheduled: 0, numberReady: 1 },
  },
];

export async function createObjects(api: ApiServer): Promise<void> {
  await api.create([object("Namespace", "kube-flannel"), ...nodes, ...pods, ...others]);
  const newToken = await api.kubectl(["create", "token", "default", "--namespace=kube-public"]);
  await api.create([serviceAccountToken("new-token", newToken)]);
  // Without a kubelet, the pod stays in the state Terminating.
  await api.kubectl(["delete", "pod", "kube-proxy-b", `--namespace=${system}`, "--wait=false"]);
  await createRequests(api);
}

/** Creates a refused and a denied request of cp-1 for a serving certificate. */
async function createRequests(api: ApiServer): Promise<void> {
  const file = join(api.directory, "request.pem");
  await output(["openssl", "req", "-new", "-key", join(api.directory, "ca.key"), "-subj", "/CN=cp-1", "-out", file]);
  const spec = {
    signerName: "kubernetes.io/kubelet-serving",
    usages: ["server auth"],
    request: readFileSync(file, "base64"),
  };
  for (const name of ["denied", "refused"]) {
    const request = object(
      "CertificateSigningRequest",
      name,
      { annotations: { "kubeadm-ha/refused": "no address" } },
      { spec },
    );
    const text = JSON.stringify({ ...request, apiVersion: "certificates.k8s.io/v1" });
    await api.kubectl(["create", "--as=system:node:cp-1", "--as-group=system:masters", "-f", "-"], text);
  }
  await api.kubectl(["certificate", "deny", "denied"]);
}
