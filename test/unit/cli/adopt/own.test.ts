import { expect, test } from "vitest";
import { backupOptions, installOptions } from "../../../../cli/adopt/own/host-options";
import { kubernetesOptions } from "../../../../cli/adopt/own/kubernetes-options";
import { listMachines, machineLists } from "../../../../cli/adopt/own/machine-list";
import { recoverSettings } from "../../../../cli/adopt/own/settings";
import { nodeFacts } from "../../../../cli/lib/facts/node";
import { renderBackupFiles } from "../../../../components/backup/files";
import { registryFiles } from "../../../../components/host/registries";
import { sharedConfiguration } from "../../../../components/kubeadm/cluster-configuration";
import { controlPlanePatches, patchFiles } from "../../../../components/kubeadm/patches";
import { securityFiles } from "../../../../components/kubeadm/security";
import { notRecovered } from "../../../../components/util/problems";
import { proxyUnit } from "../../../../components/util/proxy";
import { prefixPaths } from "../../../../components/util/shell-words";
import { hostKey, sshKey } from "../../../support/fixtures";
import type { Any } from "../../../support/model";

// Each test renders options as an update does, and reads them back as `adopt` does.

const facts = nodeFacts("node cp-1\nend\n");
const node = (name, address, labels: object = { "node-role.kubernetes.io/control-plane": "" }) => ({
  metadata: { name, labels },
  spec: {},
  status: { addresses: [{ type: "InternalIP", address }] },
});

function running(options) {
  const rendered = sharedConfiguration("api:6443", { kubernetesVersion: "1.37.2", ...options }, {});
  const [configuration, kubelet, kubeProxy] = JSON.parse(JSON.stringify(rendered));
  const cluster = {
    configuration,
    kubelet,
    kubeProxy,
    kubeProxyPod: { containers: [{}] },
    nodes: [node("cp-1", "10.0.0.1")],
  };
  const files = {
    ...prefixPaths("security", securityFiles(options.security, {})),
    ...prefixPaths("patches", patchFiles(controlPlanePatches(options, true))),
  };
  return { cluster, files, machines: [] };
}

test.each([
  {},
  { security: { hardening: false, kubeletServingCertificates: false, audit: { maxAge: 3 } } },
  {
    podCidr: "10.1.0.0/16",
    extraSans: ["k8s.example.com"],
    certificates: { validityDays: 90, keyAlgorithm: "RSA-2048" },
    featureGates: { A: true },
    leaderElection: { retryPeriod: "3s" },
    apiServer: { extraArgs: { profiling: "true", "event-ttl": "2h" }, extraEnvs: { A: "b" } },
    etcd: { quotaBackendBytes: 2 ** 32, dataDir: "/data" },
    kubelet: { maxPods: 50 },
    kubeProxy: { mode: "iptables" },
    patches: [
      { target: "kube-scheduler", type: "json", patch: "[]\n" },
      { target: "etcd", patch: "{}\n" },
    ],
    security: {
      tokenJoin: true,
      anonymousPaths: ["/version"],
      tlsMinVersion: "TLS1.3",
      audit: { policy: "kind: Policy\n" },
      podSecurity: { enforce: "baseline", exemptNamespaces: ["a"] },
      oidc: { issuerUrl: "https://id", clientId: "k", groupsClaim: "g", requiredClaims: { a: "b" } },
    },
  },
])("the options that are read from a node render the same files (%#)", (options) => {
  const found = running(options);
  expect(running(kubernetesOptions(found.cluster, found, facts))).toEqual(found);
});

test.each([
  { url: "s3://b/p", endpoint: "https://s3", accessKeyId: "a", secretAccessKey: "b=c", writeOnly: true },
  { url: "sftp://u@[::1]:23/p", hostKey, privateKey: sshKey },
  { url: "/mnt/p" },
])("backups to $url are read back", (copyTo) => {
  const options = { schedule: "Mon 03:00", keep: 3, recipients: ["age1a"], copyTo };
  const rendered = Object.entries(renderBackupFiles(options, { withPki: false, installArgs: [] }));
  const files = rendered.map(([path, text]) => [
    path.replace("snapshots/", path.endsWith(".timer") ? "" : "backup/"),
    text,
  ]);
  expect(backupOptions(Object.fromEntries(files))).toEqual(options);
});

const install = {
  mode: "packages",
  proxy: { https: "http://proxy:3128", noProxy: ["a"] },
  registryMirrors: { "docker.io": "https://b" },
  registries: [
    { host: "a", skipVerify: true },
    { host: "b", username: "u", password: "p:q" },
  ],
};
const installed = {
  "kubeadm-ha-kubernetes.sources": "URIs: https://pkgs.k8s.io/core:/stable:/v1.37/deb/\n",
  "containerd.service.d/kubeadm-ha-proxy.conf": proxyUnit(install.proxy),
  mirrors: Object.keys(registryFiles(install)).join("\n"),
  ...prefixPaths("certs.d", registryFiles(install)),
};

test("packages, proxies and registries are read back", () => expect(installOptions(installed)).toEqual(install));

test("the secrets of a copy are filled from the files in use", () => {
  const cluster = {
    kubernetesVersion: "1.37.2",
    kubeconfigEndpoint: notRecovered,
    apiServer: { extraEnvs: { A: notRecovered } },
    install: { registries: [{ host: "b", password: notRecovered }] },
  };
  const paths = [["kubeconfigEndpoint"], ["apiServer", "extraEnvs", "A"], ["install", "registries", 0, "password"]];
  const copy: Any = { config: { cluster }, secrets: paths.map((keys) => ["cluster", ...keys]) };
  const found = { ...running({ apiServer: { extraEnvs: { A: "b" } } }), files: installed, copy };
  expect(recoverSettings(found, facts, undefined, expect.fail).cluster).toEqual({
    ...cluster,
    apiServer: { extraEnvs: { A: "b" } },
    install: { registries: [{ host: "b", password: "p:q" }] },
  });
});

test("the machines of an unfinished update are listed, but not a worker that joined by token", () => {
  const [kept, removed] = [1, 2].map((n) => ({ name: `cp-${n}`, address: `10.0.0.${n}`, hostKey }));
  const labels = { "kubeadm-ha/pool": "gpu", disk: "ssd", other: "x", "node-role.kubernetes.io/worker": "" };
  const cluster = {
    ...running({}).cluster,
    nodes: [
      node("cp-1", "10.0.0.1"),
      node("cp-2", "10.0.0.2"),
      node("w", "10.0.0.3", labels),
      node("token", "10.0.0.4", {}),
    ],
    documents: {
      allowlist: { data: { nodes: "cp-1 10.0.0.1\nw 192.0.2.3 10.0.0.3 IP:203.0.113.3\n" } },
      "managed-labels": { data: { nodes: "w|gpu=:NoSchedule|disk,kubeadm-ha/pool,node-role.kubernetes.io/worker\n" } },
    },
  };
  const copy: Any = { config: { machines: { controlPlanes: [kept, removed] }, cluster: {} } };
  expect(machineLists(listMachines(copy, cluster))).toEqual({
    controlPlanes: [kept],
    workerPools: [
      {
        name: "gpu",
        labels: { "node-role.kubernetes.io/worker": "" },
        taints: [{ key: "gpu", effect: "NoSchedule" }],
        machines: [
          {
            name: "w",
            address: "192.0.2.3",
            privateAddress: "10.0.0.3",
            labels: { disk: "ssd" },
            extraAddresses: ["203.0.113.3"],
          },
        ],
      },
    ],
  });
});
