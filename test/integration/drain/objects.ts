// Workloads and volumes for an API server without controllers, so each object comes with its status.

const namespace = "default";
const template = (name) => ({ metadata: { labels: { app: name } }, spec: { containers: [{ name: "a", image: "a" }] } });

/** `kind` is StatefulSet or Deployment. */
export function workload(kind: string, name: string, available: number, desired = 3, more = {}) {
  const { existing = desired, ...spec } = more as { existing?: number };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace },
    spec: { replicas: desired, selector: { matchLabels: { app: name } }, template: template(name), ...spec },
    status: { replicas: existing, readyReplicas: available, availableReplicas: available },
  };
}

/** A pod named SET-ORDINAL belongs to a StatefulSet, and one named DEPLOYMENT-HASH-SUFFIX to a ReplicaSet. */
export function pod(name: string, nodeName?: string, { isReady = true, kind = "", ...spec } = {}) {
  const isOrdinal = /-\d+$/.test(name);
  const owner = { kind: kind || (isOrdinal ? "StatefulSet" : "ReplicaSet"), name: name.replace(/-[^-]+$/, "") };
  const condition = nodeName
    ? { type: "Ready", status: isReady ? "True" : "False" }
    : { type: "PodScheduled", status: "False", reason: "Unschedulable" };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...{ name, namespace },
      labels: isOrdinal ? { "statefulset.kubernetes.io/pod-name": name } : {},
      ownerReferences: [{ apiVersion: "apps/v1", uid: "1", controller: true, ...owner }],
    },
    spec: { ...template(name).spec, nodeName, terminationGracePeriodSeconds: 0, ...spec },
    status: { phase: nodeName ? "Running" : "Pending", conditions: [condition] },
  };
}

export const node = (name: string, ready = "True", attached: string[] = [], labels = {}) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, labels },
  status: {
    conditions: [{ type: "Ready", status: ready }],
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    volumesAttached: attached.map((handle) => ({ name: `kubernetes.io/csi/test.csi^${handle}/1`, devicePath: "" })),
  },
});

export const volume = (name: string, spec = {}, phase = "Bound") => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name },
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    csi: { driver: "test.csi", volumeHandle: `${name}/1` },
    claimRef: { namespace, name: `${name}-claim` },
    ...spec,
  },
  status: { phase },
});

export const attachment = (name: string, nodeName: string) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "VolumeAttachment",
  metadata: { name: `csi-${name}` },
  spec: { attacher: "test.csi", nodeName, source: { persistentVolumeName: name } },
});

export const allowlist = (...names: string[]) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "kubeadm-ha-nodes", namespace: "kube-system" },
  data: { nodes: names.map((name) => `${name} 10.0.0.1\n`).join("") },
});
