// A three-member etcd StatefulSet on local volumes, without a disruption budget, and a client that writes to it.

import { expect } from "vitest";
import type { Lab } from "../../support/cluster/lab";
import { flannelImage } from "../../support/place";
import { poll } from "../../support/process";
import { yaml } from "../addons/manifests";

const namespace = "shop";
const ordinals = [0, 1, 2];
/** Each member has its own Service, so that it keeps its address on a new machine. */
const address = (ordinal) => `10.96.0.5${ordinal}`;
const nodePort = (ordinal) => 30050 + ordinal;

/** Starts slowly, as a database does. A member that has lost its data replaces itself, as an operator would do. */
const prepare = `set -eu
sleep 15
own=http://${address("$(echo $POD | cut -d- -f2)")}
state=new
export ETCDCTL_ENDPOINTS=${ordinals.map((each) => `http://${address(each)}:2379`)}
if [ ! -d /data/member ] && [ -e /settings/exists ]; then
  for id in $(etcdctl member list | grep "$own:2380" | cut -d, -f1); do etcdctl member remove $id; done
  until etcdctl member add $POD --peer-urls=$own:2380; do sleep 1; done
  state=existing
fi
cat >/data/config.yaml <<CONFIG
name: $POD
data-dir: /data
election-timeout: 3000
heartbeat-interval: 300
listen-peer-urls: http://0.0.0.0:2380
listen-client-urls: http://0.0.0.0:2379
initial-advertise-peer-urls: $own:2380
advertise-client-urls: $own:2379
initial-cluster: ${ordinals.map((each) => `db-${each}=http://${address(each)}:2380`)}
initial-cluster-state: $state
CONFIG`;

const volume = (node: string, ordinal: number) => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: `disk-${ordinal}` },
  spec: {
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    hostPath: { path: "/srv/db", type: "DirectoryOrCreate" },
    claimRef: { namespace, name: `data-db-${ordinal}` },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }],
      },
    },
  },
});

const service = (ordinal: number) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: `db-${ordinal}`, namespace },
  spec: {
    type: "NodePort",
    clusterIP: address(ordinal),
    publishNotReadyAddresses: true,
    selector: { "statefulset.kubernetes.io/pod-name": `db-${ordinal}` },
    ports: [
      { name: "client", port: 2379, nodePort: nodePort(ordinal) },
      { name: "peer", port: 2380 },
    ],
  },
});

function statefulSet(image: string) {
  const data = { name: "data", mountPath: "/data" };
  const spec = {
    tolerations: [{ key: "node-role.kubernetes.io/control-plane" }],
    volumes: [
      { name: "etcdctl", hostPath: { path: "/usr/local/bin/etcdctl" } },
      { name: "settings", configMap: { name: "db", optional: true } },
    ],
    initContainers: [
      {
        name: "prepare",
        image: flannelImage,
        command: ["sh", "-c", prepare],
        env: [{ name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
        volumeMounts: [
          data,
          { name: "etcdctl", mountPath: "/bin/etcdctl" },
          { name: "settings", mountPath: "/settings" },
        ],
      },
    ],
    containers: [
      {
        name: "etcd",
        image,
        command: ["etcd", "--config-file=/data/config.yaml"],
        volumeMounts: [data],
        readinessProbe: { httpGet: { path: "/readyz", port: 2379 }, periodSeconds: 2, timeoutSeconds: 5 },
      },
    ],
  };
  const claim = { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: { storage: "1Gi" } } };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db", namespace },
    spec: {
      replicas: 3,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: { app: "db" } },
      template: { metadata: { labels: { app: "db" } }, spec },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    },
  };
}

/** `nodes` has the node of each member. */
export async function deployDatabase(lab: Lab, nodes: string[]) {
  const { image } = (await lab.get("pod", "etcd-cp-1", "--namespace=kube-system")).spec.containers[0];
  const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
  const objects = [...nodes.map(volume), ...ordinals.map(service), statefulSet(image)];
  const input = yaml({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } }, ...objects);
  await lab.kubectl(["apply", "-f", "-"], { input });
  await poll("the database", 240, async () => expect(await countReady(lab)).toBe(3));
  await lab.kubectl(["create", "configmap", "db", `--namespace=${namespace}`, "--from-literal=exists="]);
}

async function countReady(lab: Lab): Promise<number> {
  return (await lab.get("statefulset/db", `--namespace=${namespace}`)).status.readyReplicas ?? 0;
}

/** Sends a request to one member through cp-1, which the tests do not restart. */
async function request(lab: Lab, ordinal: number, path: string, body?: object) {
  const url = `http://${lab.configured.controlPlanes[0].address}:${nodePort(ordinal)}${path}`;
  const post = body && { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(url, { ...post, headers: { connection: "close" }, signal: AbortSignal.timeout(5000) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}

const encode = (text: string) => Buffer.from(text).toString("base64");
/** The keys of all acknowledged writes since the start of the suite. */
const acknowledged: string[] = [];

/** Asserts that `cause` loses none of ten writes a second, and never leaves fewer than two members running. */
export async function expectDatabaseDuring(lab: Lab, cause: () => Promise<unknown>) {
  const before = acknowledged.length;
  const outages: string[] = [];
  const pending: Promise<unknown>[] = [];
  const write = (number: number) => {
    const key = encode(`order/${Date.now()}-${number}`);
    return request(lab, number % 3, "/v3/kv/put", { key, value: key }).then(() => acknowledged.push(key), String);
  };
  const countMembers = async () => {
    const answers = await Promise.allSettled(ordinals.map((each) => request(lab, each, "/version")));
    const down = ordinals.filter((each) => answers[each].status === "rejected");
    if (down.length > 1) outages.push(`${new Date().toISOString()}: members ${down} are down`);
  };
  let number = 0;
  const timer = setInterval(() => pending.push(write(number), ...(number++ % 10 === 0 ? [countMembers()] : [])), 100);
  try {
    await cause();
  } finally {
    clearInterval(timer);
    await Promise.all(pending);
  }
  expect(outages).toEqual([]);
  expect(await countReady(lab), "the operation ends when the database is available").toBe(3);
  expect(acknowledged.length - before, "at least half of the writes").toBeGreaterThan(number / 2);
  for (const ordinal of ordinals) {
    const range = { key: encode("order/"), range_end: encode("order0"), keys_only: true };
    const stored = new Set((await request(lab, ordinal, "/v3/kv/range", range)).kvs.map(({ key }) => key));
    expect(acknowledged.filter((key) => !stored.has(key))).toEqual([]);
  }
}
