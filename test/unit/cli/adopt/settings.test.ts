import { expect, test } from "vitest";
import { parse } from "yaml";
import { findAdoptionProblems } from "../../../../cli/adopt/machines";
import { stackFile } from "../../../../cli/adopt/stack-file";
import { nodeFacts } from "../../../../cli/lib/facts/node";
import { sharedConfiguration } from "../../../../components/kubeadm/cluster-configuration";
import { hostKey } from "../../../support/fixtures";

// Every setting of a running cluster is carried over, reported by name, or refused.

const pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"];
const machines = [1, 2, 3].map((n) => ({
  name: `cp-${n}`,
  address: `10.0.0.1${n}`,
  controlPlane: true,
  ready: true,
  tainted: true,
}));
const manifest = (name) => ({ spec: { containers: [{ name, command: [name, "--v=0"] }], volumes: [] } });

/** Adopts a cluster in which `edit` has changed the documents of each node. */
function adopted(edit = (_documents, _node) => {}, { configuration = {}, ...more } = {}) {
  const inspected = Object.fromEntries(
    machines.map(({ name }) => {
      const documents = Object.fromEntries(
        pods.flatMap((pod) => [pod, `kubeadm-${pod}`].map((key) => [key, manifest(pod)])),
      );
      edit(documents, name);
      return [name, { ...nodeFacts(`node ${name}\nhost-key ${hostKey}\nsocket\netcd\nend`), documents }];
    }),
  );
  const base = {
    kubernetesVersion: "v1.37.2",
    controlPlaneEndpoint: "10.0.0.10:6443",
    networking: { podSubnet: "10.244.0.0/16" },
  };
  const facts = { configuration: { ...base, ...configuration }, kubelet: {}, kubeProxy: {}, ...more };
  const { text, warnings, problems } = stackFile("prod", facts, machines, inspected, { user: "root" });
  const cluster = parse(text).config["kubeadm-ha:cluster"];
  return { cluster, text, warnings, problems: [...findAdoptionProblems(facts, machines, inspected), ...problems] };
}

const container = (documents, pod = "kube-apiserver") => documents[pod].spec.containers[0];
const flags =
  (pod, ...words) =>
  (documents) =>
    container(documents, pod).command.push(...words);
const mentions = (...texts) => texts.map((text) => expect.stringContaining(text));

test("an unedited cluster gets no hardening, and no kube-proxy if it has none", () => {
  const { cluster, warnings, problems } = adopted(undefined, { kubelet: { serverTLSBootstrap: true } });
  expect([warnings, problems]).toEqual([[], []]);
  const rendered = sharedConfiguration("10.0.0.10:6443", cluster, {});
  expect(JSON.stringify(rendered)).not.toMatch(
    /audit|profiling|authentication|admission|token|cipher|authority|KubeProxy/i,
  );
  expect(rendered[0].proxy).toEqual({ disabled: true });
});

test("flags, variables and volumes that were edited into a manifest are carried over", () => {
  const { cluster, warnings, problems } = adopted((documents) => {
    const own = container(documents);
    own.command.push("--oidc-issuer-url=https://id.example", "--service-node-port-range", "80-32767");
    own.args = ["--audit-policy-file=/etc/audit/policy.yaml", "--contention-profiling"];
    own.env = [{ name: "GOGC", value: "50" }];
    own.volumeMounts = [{ name: "audit", mountPath: "/etc/audit", readOnly: true }];
    documents["kube-apiserver"].spec.volumes = [{ name: "audit", hostPath: { path: "/srv/audit" } }];
  });
  expect(cluster.apiServer).toEqual({
    extraArgs: {
      "oidc-issuer-url": "https://id.example",
      "service-node-port-range": "80-32767",
      "audit-policy-file": "/etc/audit/policy.yaml",
      "contention-profiling": "true",
    },
    extraEnvs: { GOGC: "50" },
    extraVolumes: [{ name: "audit", hostPath: "/srv/audit", mountPath: "/etc/audit", readOnly: true }],
  });
  expect([warnings, problems]).toEqual([mentions("/etc/audit/policy.yaml"), []]);
});

test.each([
  ["etcd", "--quota-backend-bytes=8589934592", { etcd: { quotaBackendBytes: 8589934592 } }],
  [
    "etcd",
    "--auto-compaction-retention=8",
    { etcd: { autoCompactionMode: "periodic", autoCompactionRetention: "8h" } },
  ],
  ["kube-apiserver", "--feature-gates=MemoryQoS=true", { featureGates: { MemoryQoS: true } }],
  [
    "kube-apiserver",
    "--enable-admission-plugins=AlwaysPullImages",
    { apiServer: { extraArgs: { "disable-admission-plugins": "NodeRestriction" } } },
  ],
  ["kube-scheduler", "--leader-elect-lease-duration=1m", { leaderElection: { leaseDuration: "1m" } }],
  [
    "kube-controller-manager",
    "--controllers=*",
    { controllerManager: { extraArgs: { controllers: "*,-bootstrapsigner,-tokencleaner" } } },
  ],
])("%s %s becomes a valid option with the same effect", (pod, flag, cluster) => {
  expect(adopted(flags(pod, flag))).toMatchObject({ cluster, problems: [] });
});

test("the kubelets' files, kube-proxy's settings and the names in the certificates are carried over", () => {
  const kubelet = {
    resolvConf: "",
    logging: { format: "json" },
    authentication: { webhook: { cacheTTL: "5m0s" } },
    evictionHard: { "memory.available": "1Gi" },
  };
  const kubeProxy = {
    mode: "iptables",
    bindAddress: "::",
    clientConnection: { qps: 50 },
    iptables: { localhostNodePorts: false },
  };
  const { cluster, problems } = adopted(
    (documents, node) =>
      Object.assign(documents, {
        kubelet,
        sans: [node, "kubernetes", "10.96.0.1", "api.example", "2001:DB8:0:0:0:0:0:1"],
      }),
    { kubeProxy, kubeProxyPod: { containers: [{}] } },
  );
  expect(problems).toEqual([]);
  expect(cluster).toMatchObject({
    kubelet: { ...kubelet, mergeDefaultEvictionSettings: false },
    kubeProxy,
    extraSans: ["api.example", "2001:db8::1"],
  });
});

test.each([
  [
    "--event-ttl differs between nodes; the value on cp-2",
    (all, node) => node === "cp-2" && container(all).command.push("--event-ttl=2h"),
  ],
  [
    "maxPods differs between nodes; the value on cp-3",
    (all, node) => node === "cp-3" && Object.assign(all, { kubelet: { maxPods: 9 } }),
  ],
  ["--v is not in the manifest", (all) => container(all).command.pop()],
  [
    "--service-account-issuer has several values",
    flags("kube-apiserver", "--service-account-issuer=a", "--service-account-issuer=b"),
  ],
  ["livenessProbe.timeoutSeconds", (all) => Object.assign(container(all), { livenessProbe: { timeoutSeconds: 1 } })],
  ["--root-dir stays on cp-1, cp-2, cp-3", (all) => Object.assign(all, { "kubelet-flags": ["config", "root-dir"] })],
  [
    "--secret --path cluster.apiServer.extraEnvs.HTTPS_PROXY",
    (all) => Object.assign(container(all), { env: [{ name: "HTTPS_PROXY", value: "http://a:hunter2@proxy" }] }),
  ],
])("warns, also in the file: %s", (warning, edit) => {
  const { warnings, text, problems } = adopted(edit);
  expect([warnings, problems]).toEqual([mentions(warning), []]);
  expect(text).toContain(warning);
  expect(text).not.toContain("hunter2");
});

test("warns about each field of kubeadm-config that has no option", () => {
  const configuration = {
    dns: { imageTag: "v1" },
    etcd: { local: { serverCertSANs: ["a"] } },
    certificatesDir: "/etc/kubernetes/pki",
  };
  expect(adopted(undefined, { configuration }).warnings).toEqual(mentions("dns.imageTag", "etcd.local.serverCertSANs"));
});

test("refuses settings that the preview would reject, and an etcd whose data was moved", () => {
  expect(adopted(flags("kube-apiserver", "--anonymous-auth=false")).problems).toEqual(
    mentions("extraArgs.anonymous-auth"),
  );
  const moved = (all) => all.etcd.spec.volumes.push({ name: "etcd-data", hostPath: { path: "/var/lib/restored" } });
  expect(adopted(moved).problems[0]).toContain("/var/lib/restored");
});
