/**
 * Writes the input files for both methods of the benchmark. Usage: `files.ts DIRECTORY PREFIX KUBERNETES-VERSION`.
 *
 * PREFIX is the first three octets of the machines' addresses. DIRECTORY must contain the SSH keys `client` and
 * `host.pub`. The script adds `hand/`, which by-hand.sh copies to the machines, and the stack configurations
 * `stack.yaml`, `stack-with-policy.yaml` and `stack-with-worker.yaml`.
 */
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { containerdConfig } from "../../components/host/containerd";
import { releaseOf } from "../../components/kubeadm/versions/supported";
import { flannelManifest } from "../../components/network/flannel/flannel";
import { labInstall, labOptions, readLabFacts } from "../../lab/machines/facts";

const [directory, prefix, version] = process.argv.slice(2);
const release = releaseOf(version);
if (release === undefined)
  throw new Error(`Kubernetes ${version} is not listed in components/kubeadm/versions/releases.json`);
const facts = readLabFacts();
const endpoint = `${prefix}.10:6443`;
const podSubnet = "10.244.0.0/16";
const controlPlanes = [1, 2, 3].map((n) => ({ name: `cp-${n}`, address: `${prefix}.1${n}` }));

// Both benchmark clusters (plain kubeadm and Pulumi) get the settings that Kubernetes needs to run in containers. All
// other settings keep kubeadm's defaults.
const { kubelet, kubeProxy } = labOptions(facts);
const kubeadm = [
  {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "InitConfiguration",
    certificateKey: randomBytes(32).toString("hex"),
    localAPIEndpoint: { advertiseAddress: `${prefix}.11` },
    nodeRegistration: { criSocket: "unix:///run/containerd/containerd.sock" },
  },
  {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${version}`,
    controlPlaneEndpoint: endpoint,
    networking: { podSubnet },
  },
  { apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", cgroupDriver: "systemd", ...kubelet },
  // Use the same kube-proxy mode as kubeadm-ha, so that kube-proxy uses the same CPU time in both benchmark clusters.
  {
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    mode: "nftables",
    ...kubeProxy,
  },
];

const haproxy = `defaults
  mode tcp
  timeout connect 5s
  timeout client 1h
  timeout server 1h
frontend kubernetes
  bind *:6443
  default_backend control-planes
backend control-planes
  option httpchk GET /readyz
  http-check expect status 200
  balance roundrobin
  default-server check check-ssl verify none inter 1s fall 2 rise 1
${controlPlanes.map(({ name, address }) => `  server ${name} ${address}:6443\n`).join("")}`;

const hostKey = readFileSync(join(directory, "host.pub"), "utf8").trim();
const renderStack = (machines = {}, cluster = {}): string =>
  stringify({
    config: {
      "kubeadm-ha:machines": {
        source: "static",
        controlPlanes: controlPlanes.map((machine) => ({ ...machine, hostKey })),
        loadBalancers: [{ name: "lb-1", address: `${prefix}.10`, hostKey }],
        ...machines,
      },
      "kubeadm-ha:sshPrivateKey": readFileSync(join(directory, "client"), "utf8"),
      "kubeadm-ha:cluster": {
        kubernetesVersion: version,
        install: labInstall(facts),
        protect: false,
        ...labOptions(facts),
        ...cluster,
      },
    },
  });
const workerPools = [{ name: "general", machines: [{ name: "w-1", address: `${prefix}.14`, hostKey }] }];

const files: Record<string, string> = {
  "hand/kubeadm.yaml": kubeadm.map((document) => stringify(document)).join("---\n"),
  "hand/flannel.yaml": flannelManifest({ podCidr: podSubnet, image: release.flannel, endpoint }),
  "hand/config.toml": containerdConfig({ sandboxImage: release.pause, restrictOomScoreAdj: !facts.capSysResource }),
  "hand/haproxy.cfg": haproxy,
  "stack.yaml": renderStack(),
  "stack-with-policy.yaml": renderStack({}, { networkPolicy: true }),
  "stack-with-worker.yaml": renderStack({ workerPools }),
};
mkdirSync(join(directory, "hand"));
cpSync(join(__dirname, "../../components/host/units"), join(directory, "hand"), { recursive: true });
for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text, { mode: 0o600 });
