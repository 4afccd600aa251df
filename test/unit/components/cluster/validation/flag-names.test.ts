import { expect, test } from "vitest";
import { removedGateWarnings } from "../../../../../components/cluster/validation/flag-names";
import { argumentPaths } from "../../../../../components/cluster/validation/plan";
import { labConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

// Tests the validation of flag and field names that the configured Kubernetes version does not have, and of values that
// Kubernetes would misread or reject.

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });

test.each([
  [
    { apiServer: { extraArgs: { "max-request-inflight": "1" } } },
    ["not a flag of kube-apiserver", "did you mean max-requests-inflight"],
  ],
  [{ apiServer: { extraArgs: { "insecure-port": "8080" } } }, ["not a flag of kube-apiserver"]],
  [{ controllerManager: { extraArgs: { "pod-eviction-timeout": "5m" } } }, ["not a flag of kube-controller-manager"]],
  [{ scheduler: { extraArgs: { "policy-config-file": "/x" } } }, ["not a flag of kube-scheduler"]],
  [{ etcd: { extraArgs: { "enable-v2": "true" } } }, ["not a flag of etcd"]],
  [{ apiServer: { extraArgs: { "event-ttl": "1 day" } } }, ['"1 day"', "not a duration"]],
  [{ apiServer: { extraArgs: { "max-requests-inflight": "many" } } }, ['"many"', "not an integer"]],
  [{ scheduler: { extraArgs: { profiling: "no" } } }, ['"no"', "not true or false"]],
  [{ scheduler: { extraArgs: { v: "high" } } }, ['"high"', "not an integer"]],
  [
    { apiServer: { extraArgs: { "enable-admission-plugins": "NodeRestriction, PodSecurity" } } },
    ['" PodSecurity"', "not an admission plugin", "did you mean PodSecurity"],
  ],
  [{ featureGates: { nodeSwap: true } }, ["not a feature gate", "1.36", "did you mean NodeSwap"]],
  [{ featureGates: { "A=true,B": true } }, ["not a feature gate", "1.36"]],
  [{ featureGates: { GitRepoVolumeDriver: true } }, ["locked to false", "1.36", "remove"]],
  [{ kubelet: { featureGates: { None: true } } }, ["not a feature gate", "1.36"]],
  [{ kubelet: { maxPod: 50 } }, ["unknown field", "1.36", "did you mean maxPods"]],
  [{ kubeProxy: { clusterCidr: "10.0.0.0/8" } }, ["unknown field", "1.36", "did you mean clusterCIDR"]],
])("rejects the unknown name or invalid value in %j", (cluster, keywords) => {
  const path = (value: object): string[] => {
    const [[key, below]] = Object.entries(value);
    return typeof below === "object" ? [key, ...path(below)] : [key];
  };
  const found = only(withCluster(cluster));
  expect(found).toMatch(problem(`cluster.${path(cluster).join(".")}`, ...keywords));
  // The error contains "did you mean" only if a similar valid name exists.
  expect(found.includes("did you mean"), found).toBe(keywords.join().includes("did you mean"));
});

test.each([
  [
    { apiServer: { extraArgs: { "authorization-mode": "RBAC" } } },
    "apiServer.extraArgs.authorization-mode",
    ['"RBAC"', "Node and RBAC"],
  ],
  [
    { apiServer: { extraArgs: { "allow-privileged": "false" } } },
    "apiServer.extraArgs.allow-privileged",
    ['"false"', "kube-proxy and CNI pods"],
  ],
  [{ kubelet: { systemReserved: { memory: "1GB" } } }, "kubelet.systemReserved.memory", ['"1GB"', "quantity", "500m"]],
  [
    { kubelet: { evictionHard: { "memory.available": "5 %" } } },
    "kubelet.evictionHard.memory.available",
    ['"5 %"', "quantity"],
  ],
  [{ kubelet: { cpuManagerPolicy: "Static" } }, "kubelet.cpuManagerPolicy", ['"Static"', "allowed: none, static"]],
  [
    { kubelet: { shutdownGracePeriodCriticalPods: "10s" } },
    "kubelet.shutdownGracePeriodCriticalPods",
    ['"10s"', "longer than shutdownGracePeriod"],
  ],
  [{ kubelet: { registerNode: false } }, "kubelet.registerNode", ["must register", "remove"]],
  [
    { kubeProxy: { metricsBindAddress: "localhost" } },
    "kubeProxy.metricsBindAddress",
    ['"localhost"', "optional port", "0.0.0.0:10249"],
  ],
  [{ kubeProxy: { hostnameOverride: "cp-1" } }, "kubeProxy.hostnameOverride", ["same node name"]],
  [{ ignorePreflightErrors: ["Swap,NumCPU"] }, "ignorePreflightErrors[0]", ['"Swap,NumCPU"', "preflight check"]],
  [{ extraSans: ["*.10.0.0.1"] }, "extraSans[0]", ['"*.10.0.0.1"', "neither a DNS name nor an IP address"]],
  [{ security: { anonymousPaths: ["/livez/*"] } }, "security.anonymousPaths[0]", ['"/livez/*"', "without wildcards"]],
  [{ security: { audit: { maxAge: -1 } } }, "security.audit.maxAge", ["-1", "0 or more"]],
  [{ endpointName: "kubernetes.default.svc" }, "endpointName", ['"kubernetes.default.svc"', "cluster-internal"]],
  [{ kubelet: null }, "kubelet", ["empty", "object", "remove"]],
])("rejects %j", (cluster, path, keywords) => {
  expect(only(withCluster(cluster))).toMatch(problem(`cluster.${path}`, ...keywords));
});

test("rejects a controlPlaneEndpoint that only pods can reach, or whose port has a leading zero", () => {
  const { loadBalancers: _, ...machines } = labConfig.machines;
  const at = (controlPlaneEndpoint: string) =>
    only({ machines, cluster: { ...labConfig.cluster, controlPlaneEndpoint } });
  const path = "cluster.controlPlaneEndpoint";
  expect(at("10.96.0.1:443")).toMatch(problem(path, '"10.96.0.1:443"', "inside serviceCidr"));
  expect(at("api.cluster.local:6443")).toMatch(problem(path, '"api.cluster.local:6443"', "cluster-internal"));
  expect(at("api.example.com:06443")).toMatch(problem(path, '"api.example.com:06443"', "host:port"));
});

test("escapes invisible characters and dashes that look like a hyphen in a quoted value", () => {
  const found = (podCidr: string) => problems(withCluster({ podCidr }))[1];
  expect(found("10.244.0.0/16\u00a0")).toContain('"10.244.0.0/16\\u00a0" is not a valid CIDR');
  expect(found("\u200b10.244.0.0/16")).toContain('"\\u200b10.244.0.0/16" is not');
  expect(found("10.244.0.0/16\r")).toContain('"10.244.0.0/16\\r" is not');
  expect(found("10.244.0.0\u201316")).toContain('"10.244.0.0\\u201316" is not');
});

test.each([
  ["1.36.8", "APIServerTracing", "1.37"],
  ["1.36.8", "NodeSwap", undefined],
  ["1.37.2", "NodeSwap", "1.38"],
  ["1.37.2", "RotateKubeletServerCertificate", undefined],
  ["1.38.0", "NodeSwap", "1.38"],
  ["1.38.0", "NewInThisVersion", undefined],
])("with Kubernetes %s, the gate %s gets a warning about version %s", (kubernetesVersion, gate, minor) => {
  const gates = { featureGates: { [gate]: true } };
  const options = { kubernetesVersion, ...gates, kubelet: gates, kubeProxy: gates };
  expect(removedGateWarnings(options, argumentPaths)).toEqual(
    (minor ? ["", "kubelet.", "kubeProxy."] : []).map((prefix) => ({
      path: `${prefix}featureGates.${gate}`,
      message: expect.stringContaining(`${minor} removes`),
    })),
  );
});
