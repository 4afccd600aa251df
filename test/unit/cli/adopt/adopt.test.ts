import { expect, test } from "vitest";
import { stringify } from "yaml";
import { clusterFacts } from "../../../../cli/adopt/facts";
import { findAdoptionProblems, type InspectedMachine, listNodeMachines } from "../../../../cli/adopt/machines";
import { stackFile } from "../../../../cli/adopt/stack-file";
import { type NodeFacts, nodeFacts } from "../../../../cli/lib/facts/node";

// Tests the stack configuration that `kubeadm-ha adopt` generates for an existing cluster, and the problems it reports.

const node = (name: string, last: number, labels = {}, ready = "True") => ({
  metadata: { name, labels },
  spec: { taints: "node-role.kubernetes.io/control-plane" in labels ? [{ key: Object.keys(labels)[0] }] : undefined },
  status: {
    addresses: [
      { type: "InternalIP", address: `10.0.0.${last}` },
      { type: "Hostname", address: name },
    ],
    conditions: [{ type: "Ready", status: ready }],
  },
});
const controlPlane = { "node-role.kubernetes.io/control-plane": "" };
const items = [1, 2, 3].map((n) => node(`master-${n}`, 10 + n, controlPlane));
items.push(node("worker-10", 30, { "topology.kubernetes.io/zone": "a" }), node("worker-9", 29));

const configuration = {
  apiVersion: "kubeadm.k8s.io/v1beta4",
  kind: "ClusterConfiguration",
  kubernetesVersion: "v1.37.2",
  controlPlaneEndpoint: "lb.example.com:6443",
  networking: { dnsDomain: "cluster.local", podSubnet: "10.244.0.0/16", serviceSubnet: "10.100.0.0/16" },
  imageRepository: "registry.k8s.io",
  apiServer: { certSANs: ["lb.example.com", "203.0.113.1"], extraArgs: [{ name: "event-ttl", value: "2h" }] },
  controllerManager: {},
  scheduler: {},
  etcd: { local: { dataDir: "/var/lib/etcd" } },
};
const kubelet = {
  ...{ apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", cgroupDriver: "systemd" },
  ...{ clusterDNS: ["10.100.0.10"], syncFrequency: "0s", memorySwap: {}, failSwapOn: false, maxPods: 200 },
};
const kubeProxy = { mode: "", iptables: { masqueradeAll: false, syncPeriod: "0s" }, conntrack: { maxPerCore: 0 } };

const printed = (documents: Record<string, unknown>) =>
  Object.entries(documents)
    .map(([name, value]) => `document ${name} ${Buffer.from(stringify(value)).toString("base64")}\n`)
    .join("");

function found(other: object = {}) {
  const text = printed({
    nodes: { items },
    "kubeadm-config": { ...configuration, ...other },
    "kubelet-config": kubelet,
    "kube-proxy": kubeProxy,
    "kube-proxy-pod": { containers: [{}] },
  });
  const cluster = clusterFacts(`Last login: yesterday\n${text}end\n`);
  if (cluster === undefined) throw new Error("clusterFacts could not parse the test's documents");
  return cluster;
}

const facts = (name: string, more = "socket\netcd\n") => {
  const text = `node ${name}\nversion v1.37.2\nhost-key ssh-rsa AAAA${name}\nflag secure-port 6443\nkubelet-flag node-ip 10.0.0.1\n${more}end\n`;
  return nodeFacts(text) as NodeFacts;
};
const all = (names: string[]) => Object.fromEntries(names.map((name) => [name, facts(name)]));

test("the stack configuration describes the existing cluster and omits default values", () => {
  const cluster = found();
  const machines = listNodeMachines(cluster);
  expect(machines.map(({ name }) => name)).toEqual(["master-1", "master-2", "master-3", "worker-9", "worker-10"]);
  const inspected = all(machines.map(({ name }) => name));
  expect(findAdoptionProblems(cluster, machines, inspected)).toEqual([]);
  expect(stackFile("prod", cluster, machines, inspected, { user: "ubuntu" }).text).toMatchInlineSnapshot(`
    "# yaml-language-server: $schema=schema.json
    # The cluster prod as 'kubeadm-ha adopt' found it. Some settings are immutable; see docs/concepts.md for the list.

    config:
      kubeadm-ha:machines:
        source: static
        ssh:
          user: ubuntu
        controlPlanes:
          - name: master-1
            address: 10.0.0.11
            hostKey: ssh-rsa AAAAmaster-1
          - name: master-2
            address: 10.0.0.12
            hostKey: ssh-rsa AAAAmaster-2
          - name: master-3
            address: 10.0.0.13
            hostKey: ssh-rsa AAAAmaster-3
        workerPools:
          - name: general
            machines:
              - name: worker-9
                address: 10.0.0.29
                hostKey: ssh-rsa AAAAworker-9
              - name: worker-10
                address: 10.0.0.30
                hostKey: ssh-rsa AAAAworker-10
                zone: a
      kubeadm-ha:cluster:
        kubernetesVersion: 1.37.2
        controlPlaneEndpoint: lb.example.com:6443
        serviceCidr: 10.100.0.0/16
        extraSans:
          - 203.0.113.1
        certificates:
          mode: kubeadm
          keyAlgorithm: RSA-2048
        cni: none
        install:
          mode: preinstalled
        security:
          hardening: false
          encryption:
            keys:
              - identity
          kubeletServingCertificates: false
        apiServer:
          extraArgs:
            event-ttl: 2h
        kubelet:
          failSwapOn: false
          maxPods: 200
        kubeProxy:
          conntrack:
            maxPerCore: 0
          mode: iptables
    "
  `);
});

test("keeps the kubelets' feature gates and custom DNS server", () => {
  const cluster = found();
  const machines = listNodeMachines(cluster);
  const inspected = all(machines.map(({ name }) => name));
  Object.assign(cluster.kubelet, { clusterDNS: ["169.254.20.10"], featureGates: { NodeSwap: true } });
  expect(stackFile("prod", cluster, machines, inspected, { user: "root" }).text).toContain(
    "clusterDNS:\n        - 169.254.20.10\n      failSwapOn: false\n      maxPods: 200\n      featureGates:\n        NodeSwap: true\n",
  );
});

test("keeps an external cloud provider, and reports a repeated API server flag and an unsupported kubelet flag", () => {
  const cluster = found({
    apiServer: { extraArgs: ["a", "b"].map((value) => ({ name: "service-account-issuer", value })) },
  });
  const machines = listNodeMachines(cluster);
  const inspected = all(machines.map(({ name }) => name));
  inspected["worker-9"] = facts("worker-9", "socket\nkubelet-flag cloud-provider external\nkubelet-flag max-pods 50\n");
  expect(stackFile("prod", cluster, machines, inspected, { user: "root" }).text).toContain(
    "    cloudProvider: external\n",
  );
  expect(findAdoptionProblems(cluster, machines, inspected)).toEqual([
    expect.stringMatching(/API server .*--service-account-issuer more than once/),
    expect.stringMatching(/^worker-9: .*kubelet .*--max-pods,.* would remove/),
  ]);
});

test("reads extraArgs in the map format of older kubeadm versions", () => {
  const cluster = found({ scheduler: { extraArgs: { v: "4" } } });
  const machines = listNodeMachines(cluster);
  const inspected = all(machines.map(({ name }) => name));
  expect(stackFile("prod", cluster, machines, inspected, { user: "root" }).text).toContain(
    'scheduler:\n      extraArgs:\n        v: "4"\n',
  );
});

test("lists an external etcd as etcdEndpoints, without adopting its machines", () => {
  const endpoints = ["https://10.0.0.21:2379", "https://10.0.0.22:2379"];
  const cluster = found({ etcd: { external: { endpoints, caFile: "/etc/kubernetes/pki/etcd/ca.crt" } } });
  const machines = listNodeMachines(cluster);
  const inspected = Object.fromEntries(machines.map(({ name }) => [name, facts(name, "socket\n")]));
  expect(findAdoptionProblems(cluster, machines, inspected)).toEqual([]);
  expect(stackFile("prod", cluster, machines, inspected, { user: "root" }).text).toContain(
    "etcdEndpoints:\n      - https://10.0.0.21:2379\n      - https://10.0.0.22:2379\n",
  );
});

test("reports all problems that prevent adoption, and names the affected machines", () => {
  const cluster = found({ controlPlaneEndpoint: "10.0.0.11:6443" });
  cluster.nodes = [...items.slice(0, 2), node("worker-9", 29, {}, "Unknown")];
  const inspected: InspectedMachine = {
    "master-1": facts("other", "flag secure-port 443\nflag encryption-provider-config /etc/enc.yaml\nkeyless ca.key\n"),
    "master-2": "Permission denied (publickey).",
    "worker-9": facts("worker-9", "missing containerd\nours\n"),
  };
  expect(findAdoptionProblems(cluster, listNodeMachines(cluster), inspected).join("\n")).toMatchInlineSnapshot(`
    "the number of control-plane nodes is 2; expected: 3, 5 or 7; join or remove nodes first
    the endpoint 10.0.0.11:6443 points directly to the node master-1; expected: a load balancer
    master-1: the node name in the kubelet's certificate is other; expected: master-1
    master-1: containerd is not listening on /run/containerd/containerd.sock; no other runtime or socket is supported
    master-1: the API server listens on port 443; expected: 6443
    master-1: the encryption configuration /etc/enc.yaml cannot be read; expected: a file in a hostPath volume of the API server
    master-1: missing from /etc/kubernetes/pki: ca.key; nodes that join later need the keys of all CAs
    master-1: the node runs no etcd member, and the cluster has no external etcd
    master-2: Permission denied (publickey).
    worker-9: the Node is not Ready; it must be Ready so that it can be compared with its configuration
    worker-9: the machine is already managed by another kubeadm-ha stack
    worker-9: not installed: containerd
    worker-9: containerd is not listening on /run/containerd/containerd.sock; no other runtime or socket is supported"
  `);
});

test("returns no facts for incomplete script output", () => {
  expect(nodeFacts("node cp-1\nversion v1.37.2\n")).toBeUndefined();
  expect(clusterFacts("document nodes \nend\n")).toBeUndefined();
});
