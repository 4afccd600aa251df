import { expect, test } from "vitest";
import { stringify } from "yaml";
import { clusterFacts, type NodeFacts, nodeFacts } from "../../../../cli/adopt/facts";
import { type InspectedMachine, machinesOf, problemsOf } from "../../../../cli/adopt/machines";
import { stackFile } from "../../../../cli/adopt/stack-file";

// What `kubeadm-ha adopt` makes of a cluster that somebody else made, and what it refuses.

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
  });
  const cluster = clusterFacts(`Last login: yesterday\n${text}end\n`);
  if (cluster === undefined) throw new Error("no cluster");
  return cluster;
}

const facts = (name: string, more = "socket\netcd\n") => {
  const text = `node ${name}\nversion v1.37.2\nhost-key ssh-rsa AAAA${name}\nflag secure-port 6443\nkubelet-flag node-ip 10.0.0.1\n${more}end\n`;
  return nodeFacts(text) as NodeFacts;
};
const all = (names: string[]) => Object.fromEntries(names.map((name) => [name, facts(name)]));

test("its stack has the cluster as it is, and says nothing that is so anyway", () => {
  const cluster = found();
  const machines = machinesOf(cluster);
  expect(machines.map(({ name }) => name)).toEqual(["master-1", "master-2", "master-3", "worker-9", "worker-10"]);
  const looked = all(machines.map(({ name }) => name));
  expect(problemsOf(cluster, machines, looked)).toEqual([]);
  expect(stackFile("prod", cluster, machines, looked, { user: "ubuntu" })).toMatchInlineSnapshot(`
    "# yaml-language-server: $schema=schema.json
    # The cluster prod as it was found. What it was made with never changes; docs/adopt.md says what may, and how.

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

test("kubelets keep their feature gates, and a DNS server of their own", () => {
  const cluster = found();
  const machines = machinesOf(cluster);
  const looked = all(machines.map(({ name }) => name));
  Object.assign(cluster.kubelet, { clusterDNS: ["169.254.20.10"], featureGates: { NodeSwap: true } });
  expect(stackFile("prod", cluster, machines, looked, { user: "root" })).toContain(
    "clusterDNS:\n        - 169.254.20.10\n      failSwapOn: false\n      maxPods: 200\n      featureGates:\n        NodeSwap: true\n",
  );
});

test("kubelets go on with a cloud's controller manager, and none loses a flag that nobody knows", () => {
  const cluster = found({
    apiServer: { extraArgs: ["a", "b"].map((value) => ({ name: "service-account-issuer", value })) },
  });
  const machines = machinesOf(cluster);
  const looked = all(machines.map(({ name }) => name));
  looked["worker-9"] = facts("worker-9", "socket\nkubelet-flag cloud-provider external\nkubelet-flag max-pods 50\n");
  expect(stackFile("prod", cluster, machines, looked, { user: "root" })).toContain("    cloudProvider: external\n");
  expect(problemsOf(cluster, machines, looked)).toEqual([
    expect.stringContaining("the API server has --service-account-issuer more than once"),
    expect.stringContaining("worker-9: its kubelet is started with --max-pods, which the first change would end"),
  ]);
});

test("flags of a cluster that an older kubeadm made are a map", () => {
  const cluster = found({ scheduler: { extraArgs: { v: "4" } } });
  const machines = machinesOf(cluster);
  const looked = all(machines.map(({ name }) => name));
  expect(stackFile("prod", cluster, machines, looked, { user: "root" })).toContain(
    'scheduler:\n      extraArgs:\n        v: "4"\n',
  );
});

test("an etcd on machines of its own stays whose it is", () => {
  const endpoints = ["https://10.0.0.21:2379", "https://10.0.0.22:2379"];
  const cluster = found({ etcd: { external: { endpoints, caFile: "/etc/kubernetes/pki/etcd/ca.crt" } } });
  const machines = machinesOf(cluster);
  const looked = Object.fromEntries(machines.map(({ name }) => [name, facts(name, "socket\n")]));
  expect(problemsOf(cluster, machines, looked)).toEqual([]);
  expect(stackFile("prod", cluster, machines, looked, { user: "root" })).toContain(
    "etcdEndpoints:\n      - https://10.0.0.21:2379\n      - https://10.0.0.22:2379\n",
  );
});

test("what cannot be taken over is said at once, each with its machine", () => {
  const cluster = found({ controlPlaneEndpoint: "10.0.0.11:6443" });
  cluster.nodes = [...items.slice(0, 2), node("worker-9", 29, {}, "Unknown")];
  const looked: InspectedMachine = {
    "master-1": facts("other", "flag secure-port 443\nflag encryption-provider-config /etc/enc.yaml\nkeyless ca.key\n"),
    "master-2": "Permission denied (publickey).",
    "worker-9": facts("worker-9", "missing containerd\nours\n"),
  };
  expect(problemsOf(cluster, machinesOf(cluster), looked).join("\n")).toMatchInlineSnapshot(`
    "it has 2 control planes; expected 3, 5 or 7: join or remove one first
    its endpoint 10.0.0.11:6443 is master-1 itself; expected: a load balancer
    master-1: it is other in its cluster; expected: master-1
    master-1: containerd does not listen at /run/containerd/containerd.sock; no other is known
    master-1: its API server listens at port 443; expected: 6443
    master-1: its API server encrypts by /etc/enc.yaml, whose keys nobody else has; expected: no encryption, to begin with
    master-1: not below /etc/kubernetes/pki: ca.key; machines that join later need the keys of all CAs
    master-1: it has no member of etcd
    master-2: Permission denied (publickey).; expected: a login by ssh with your own keys and known hosts, as root or with sudo
    worker-9: its Node is not Ready; it has to be, to be compared with its configuration
    worker-9: kubeadm-ha made it; it is in the list of another stack
    worker-9: not installed: containerd
    worker-9: containerd does not listen at /run/containerd/containerd.sock; no other is known"
  `);
});

test("half an answer is none", () => {
  expect(nodeFacts("node cp-1\nversion v1.37.2\n")).toBeUndefined();
  expect(clusterFacts("document nodes \nend\n")).toBeUndefined();
});
