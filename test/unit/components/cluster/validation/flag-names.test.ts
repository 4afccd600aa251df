import { expect, test } from "vitest";
import { labConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";

// What the programs of a version do not know, or read otherwise than somebody meant it.

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });

test.each([
  [
    { apiServer: { extraArgs: { "max-request-inflight": "1" } } },
    "is no flag of kube-apiserver; is max-requests-inflight meant?",
  ],
  [{ apiServer: { extraArgs: { "insecure-port": "8080" } } }, "is no flag of kube-apiserver"],
  [{ controllerManager: { extraArgs: { "pod-eviction-timeout": "5m" } } }, "is no flag of kube-controller-manager"],
  [{ scheduler: { extraArgs: { "policy-config-file": "/x" } } }, "is no flag of kube-scheduler"],
  [{ etcd: { extraArgs: { "enable-v2": "true" } } }, "is no flag of etcd"],
  [{ apiServer: { extraArgs: { "event-ttl": "1 day" } } }, '"1 day" is not a duration, such as 30s or 1h30m'],
  [{ apiServer: { extraArgs: { "max-requests-inflight": "many" } } }, '"many" is not a whole number'],
  [{ scheduler: { extraArgs: { profiling: "no" } } }, '"no" is not true or false'],
  [{ scheduler: { extraArgs: { v: "high" } } }, '"high" is not a whole number'],
  [
    { apiServer: { extraArgs: { "enable-admission-plugins": "NodeRestriction, PodSecurity" } } },
    '" PodSecurity" is no admission plugin; is PodSecurity meant?; expected: names with commas between them',
  ],
  [{ featureGates: { nodeSwap: true } }, "is no feature gate of Kubernetes 1.36; is NodeSwap meant?"],
  [{ featureGates: { "A=true,B": true } }, "is no feature gate of Kubernetes 1.36"],
  [{ featureGates: { GitRepoVolumeDriver: true } }, "is false for good in Kubernetes 1.36; leave it out"],
  [{ kubelet: { featureGates: { None: true } } }, "is no feature gate of Kubernetes 1.36"],
  [{ kubelet: { maxPod: 50 } }, "unknown in Kubernetes 1.36; is maxPods meant?"],
  [{ kubeProxy: { clusterCidr: "10.0.0.0/8" } }, "unknown in Kubernetes 1.36; is clusterCIDR meant?"],
])("%j", (cluster, message) => {
  const path = (value: object): string[] => {
    const [[key, below]] = Object.entries(value);
    return typeof below === "object" ? [key, ...path(below)] : [key];
  };
  expect(only(withCluster(cluster))).toBe(`cluster.${path(cluster).join(".")}: ${message}`);
});

test.each([
  [{ apiServer: { extraArgs: { "authorization-mode": "RBAC" } } }, /leaves kubelets or everybody without their rights/],
  [
    { apiServer: { extraArgs: { "allow-privileged": "false" } } },
    /would refuse the pods of kube-proxy and of networks/,
  ],
  [
    { kubelet: { systemReserved: { memory: "1GB" } } },
    /systemReserved\.memory: "1GB" is not a quantity; examples: 500m/,
  ],
  [{ kubelet: { evictionHard: { "memory.available": "5 %" } } }, /"5 %" is not a quantity/],
  [{ kubelet: { cpuManagerPolicy: "Static" } }, /"Static" is not allowed; allowed: none, static/],
  [{ kubelet: { shutdownGracePeriodCriticalPods: "10s" } }, /is a part of shutdownGracePeriod, and longer/],
  [{ kubelet: { registerNode: false } }, /is what makes a Node of the machine; leave it out/],
  [{ kubeProxy: { metricsBindAddress: "0.0.0.0" } }, /is not an IP address with a port; example: 0\.0\.0\.0:10249/],
  [{ kubeProxy: { hostnameOverride: "cp-1" } }, /would be the name of every Node at once/],
  [{ ignorePreflightErrors: ["Swap,NumCPU"] }, /"Swap,NumCPU" is not the name of one check of kubeadm/],
  [{ extraSans: ["*.10.0.0.1"] }, /"\*\.10\.0\.0\.1" is neither a DNS name nor an IP address/],
  [{ security: { anonymousPaths: ["/livez/*"] } }, /"\/livez\/\*" is not a path; .* only that very path is meant/],
  [{ security: { audit: { maxAge: -1 } } }, /-1 is not allowed; allowed: 0 or more/],
  [{ endpointName: "kubernetes.default.svc" }, /is a name that only pods find; example: api\.example\.com/],
  [{ kubelet: null }, /cluster\.kubelet: is empty; expected: object, or no such key/],
])("%j", (cluster, message) => {
  expect(only(withCluster(cluster))).toMatch(message);
});

test("an endpoint that only pods reach", () => {
  const { loadBalancers: _, ...machines } = labConfig.machines;
  const at = (controlPlaneEndpoint: string) =>
    only({ machines, cluster: { ...labConfig.cluster, controlPlaneEndpoint } });
  expect(at("10.96.0.1:443")).toMatch(/^cluster\.controlPlaneEndpoint: "10\.96\.0\.1:443" lies in serviceCidr "/);
  expect(at("api.cluster.local:6443")).toMatch(/is a name that only pods find/);
  expect(at("api.example.com:06443")).toMatch(/is not of the form host:port/);
});

test("what nobody sees in a value, or takes for a hyphen, is in the message as its number", () => {
  const found = (podCidr: string) => problems(withCluster({ podCidr }))[1];
  expect(found("10.244.0.0/16\u00a0")).toContain('"10.244.0.0/16\\u00a0" is not a valid range');
  expect(found("\u200b10.244.0.0/16")).toContain('"\\u200b10.244.0.0/16" is not');
  expect(found("10.244.0.0/16\r")).toContain('"10.244.0.0/16\\r" is not');
  expect(found("10.244.0.0\u201316")).toContain('"10.244.0.0\\u201316" is not');
});
