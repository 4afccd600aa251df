import { describe, expect, test } from "vitest";
import { labConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

// Tests settings that look valid but that kubeadm or Kubernetes would reject. Without validation, `pulumi up` would
// fail later, on the machines.

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });
const setByKubeadm = ["set by kubeadm", "remove"];
const etcdIdentity = ["membership or TLS settings", "remove"];
const controlCharacter = ["control character", "one line"];

test.each([
  [{ kubernetesVersion: "1.36.03" }, "kubernetesVersion", ['"1.36.03"', "not a supported", "1.35.x, 1.36.x, 1.37.x"]],
  [{ leaderElection: { leaseDuration: "9999999999h" } }, "leaderElection.leaseDuration", ['"9999999999h"', "duration"]],
  [{ serviceCidr: "127.64.0.0/16" }, "serviceCidr", ['"127.64.0.0/16"', "not a routable CIDR"]],
  [{ podCidr: "224.0.0.0/16" }, "podCidr", ['"224.0.0.0/16"', "not a routable CIDR"]],
  [
    { patches: [{ target: "kube-apiserver", type: "json", patch: '[{"op":"set","path":"/spec"}]' }] },
    "patches[0].patch",
    ["invalid JSON Patch operation", "add, remove, replace, move, copy, test"],
  ],
  [
    { patches: [{ target: "kube-apiserver", type: "json", patch: "- op: remove\n  path: spec" }] },
    "patches[0].patch",
    ["invalid JSON Patch operation", "add, remove, replace, move, copy, test"],
  ],
])("rejects %j", (cluster, path, keywords) => {
  expect(only(withCluster(cluster))).toMatch(problem(`cluster.${path}`, ...keywords));
});

describe("extraArgs", () => {
  test.each([
    ["apiServer", "etcd-servers", "https://10.0.0.1:2379", setByKubeadm],
    ["apiServer", "advertise-address", "10.0.0.1", ["set automatically", "remove"]],
    ["apiServer", "service-cluster-ip-range", "10.0.0.0/16", ["use serviceCidr"]],
    ["apiServer", "tls-cert-file", "/etc/my.crt", setByKubeadm],
    ["apiServer", "secure-port", "443", ["load balancers", "remove"]],
    ["controllerManager", "cluster-cidr", "10.0.0.0/16", ["use podCidr"]],
    ["controllerManager", "root-ca-file", "/etc/my.crt", setByKubeadm],
    ["scheduler", "kubeconfig", "/etc/my.conf", setByKubeadm],
    ["scheduler", "secure-port", "0", ["health checks", "remove"]],
    ["controllerManager", "leader-elect", "false", ['"false"', "active at the same time", "remove"]],
    ["apiServer", "bind-address", "127.0.0.1", ['"127.0.0.1"', "unreachable", "allowed: 0.0.0.0, ::"]],
    ["scheduler", "bind-address", "10.0.0.11", ['"10.0.0.11"', "unreachable", "allowed: 127.0.0.1, 0.0.0.0, ::"]],
    ["apiServer", "event-ttl", "1h\n--v=9", controlCharacter],
    ["etcd", "force-new-cluster", "true", etcdIdentity],
    ["etcd", "config-file", "/etc/etcd.yaml", etcdIdentity],
    ["etcd", "discovery-srv", "example.com", etcdIdentity],
    ["etcd", "auto-tls", "true", etcdIdentity],
    ["etcd", "wal-dir", "/wal", ["use dataDir"]],
    ["etcd", "log-level", "warn\nUser=nobody", controlCharacter],
  ])("rejects the %s flag %s=%j", (component, flag, value, keywords) => {
    expect(only(withCluster({ [component]: { extraArgs: { [flag]: value } } }))).toMatch(
      problem(`cluster.${component}.extraArgs.${flag}`, ...keywords),
    );
  });

  test("accepts valid flags that neither kubeadm nor a different option controls", () => {
    const cluster = {
      apiServer: { extraArgs: { "enable-admission-plugins": "NodeRestriction", "audit-log-maxage": "7" } },
      controllerManager: { extraArgs: { "bind-address": "0.0.0.0", "leader-elect": "true" } },
      scheduler: { extraArgs: { config: "/etc/kubernetes/scheduler/config.yaml" } },
      etcd: { extraArgs: { "max-wals": "9" } },
    };
    expect(problems(withCluster(cluster))).toEqual([]);
  });
});

describe("etcd settings", () => {
  test.each([
    ["quotaBackendBytes", { quotaBackendBytes: 8 }, ["8 bytes", "67108864", "or more"]],
    ["dataDir", { dataDir: "/var/lib/kubelet/etcd" }, ['"/var/lib/kubelet/etcd"', "used by other software"]],
    ["dataDir", { dataDir: "/tmp/etcd" }, ['"/tmp/etcd"', "reboot"]],
    [
      "autoCompactionRetention",
      { autoCompactionMode: "revision", autoCompactionRetention: "9".repeat(30) },
      [`"${"9".repeat(30)}"`, "number of revisions"],
    ],
    ["extraEnvs.A", { extraEnvs: { A: "b\nExecStartPre=/bin/false" } }, controlCharacter],
  ])("rejects an invalid %s: %j", (path, etcd, keywords) => {
    expect(only(withCluster({ etcd }))).toMatch(problem(`cluster.etcd.${path}`, ...keywords));
  });
});

describe("kubelet and kube-proxy configuration", () => {
  test.each([
    ["kubelet.maxPods", "50", ['"50"', "integer", "0 to 2147483647"]],
    ["kubelet.maxPods", -1, ["-1", "integer", "0 to 2147483647"]],
    ["kubelet.imageGCHighThresholdPercent", 120, ["120", "integer", "0 to 100"]],
    ["kubelet.imageGCHighThresholdPercent", 60, ["80", "less than", "60"]],
    ["kubelet.oomScoreAdj", -2000, ["-2000", "integer", "-1000 to 1000"]],
    ["kubelet.cgroupDriver", "cgroupfs", ['"cgroupfs"', "containerd", "allowed: systemd"]],
    ["kubelet.clusterDNS", "10.96.0.10", ['"10.96.0.10"', "list of IP addresses"]],
    ["kubelet.clusterDomain", "other.local", ["use dnsDomain"]],
    ["kubelet.staticPodPath", "/etc/pods", ["static pod manifests", "remove"]],
    ["kubelet.healthzPort", 10250, ["health checks", "remove"]],
    ["kubelet.failSwapOn", "no", ['"no"', "wrong type", "true or false"]],
    ["kubelet.syncFrequency", "-1s", ['"-1s"', "format", "duration"]],
    ["kubelet.imageMinimumGCAge", 120, ["120", "wrong type", "duration"]],
    ["kubeProxy.mode", "userspace", ['"userspace"', "mode", "nftables, iptables, ipvs"]],
    ["kubeProxy.bindAddress", "eth0", ['"eth0"', "not an IP address"]],
  ])("rejects %s set to %j", (path, value, keywords) => {
    const [key, field] = path.split(".");
    expect(only(withCluster({ [key]: { [field]: value } }))).toMatch(problem(`cluster.${path}`, ...keywords));
  });

  test("accepts valid fields", () => {
    const kubelet = {
      maxPods: 250,
      cgroupDriver: "systemd",
      imageGCHighThresholdPercent: 100,
      serializeImagePulls: false,
      maxParallelImagePulls: 5,
      evictionHard: { "memory.available": "5%" },
      failSwapOn: false,
      imageMinimumGCAge: "1h30m",
      shutdownGracePeriod: null,
      featureGates: { NodeSwap: true },
      podPidsLimit: 4096,
    };
    expect(problems(withCluster({ kubelet, kubeProxy: { mode: "ipvs", conntrack: { min: 0 } } }))).toEqual([]);
  });
});
