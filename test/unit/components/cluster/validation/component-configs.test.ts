import { expect, test } from "vitest";
import { componentConfigWarnings } from "../../../../../components/cluster/validation/component-configs";
import { kubeProxySchema } from "../../../../../components/cluster/validation/kube-proxy";
import { kubeletSchema } from "../../../../../components/cluster/validation/kubelet-schema";
import { argumentPaths } from "../../../../../components/cluster/validation/plan";
import catalog from "../../../../../components/kubeadm/versions/flags-1.37.json";
import { componentCases } from "../../../../support/component-configs";
import { labConfig } from "../../../../support/fixtures";
import { problems } from "../../../../support/problems";

const reported = (cluster: object) =>
  problems({ ...labConfig, cluster: { kubernetesVersion: "1.37.2", ...cluster } })
    .slice(1)
    .map((line) => line.trim().split(": ")[0]);

test.each(componentCases)("%s %j has an error at: %s", (component, fields, path) => {
  expect(reported({ [component]: fields })).toEqual(path ? [`cluster.${component}.${path}`] : []);
});

test("every field has a rule, except the fields that are security options or only for Windows", () => {
  expect(catalog.kubelet.filter((name) => !(name in kubeletSchema.shape))).toEqual([
    "serverTLSBootstrap",
    "tlsMinVersion",
  ]);
  expect(catalog.kubeProxy.filter((name) => !(name in kubeProxySchema.shape))).toEqual(["winkernel"]);
});

test("kube-proxy 1.36 accepts only the keyword primary, and only alone", () => {
  const withAddresses = (...nodePortAddresses: string[]) =>
    reported({ kubernetesVersion: "1.36.3", kubeProxy: { nodePortAddresses } });
  expect(withAddresses("primary")).toEqual([]);
  expect(withAddresses("primary", "all")).toHaveLength(2);
});

test("a patch may supply a required field", () => {
  const patches = [{ target: "kubeletconfiguration", patch: 'reservedSystemCPUs: "0"' }];
  expect(reported({ kubelet: { cpuManagerPolicy: "static" }, patches })).toEqual([]);
});

test.each([
  [{ kubelet: { memorySwap: { swapBehaviour: "LimitedSwap" } } }, "kubelet.memorySwap.swapBehaviour"],
  [{ kubelet: { memorySwap: { swapBehavior: "LimitedSwap" } } }, "kubelet.memorySwap.swapBehavior"],
  [{ kubeProxy: { conntrack: { max: 1 } } }, "kubeProxy.conntrack.max"],
  [{ kubeProxy: { ipvs: { strictARP: true } } }, "kubeProxy.ipvs"],
])("%j has no effect, which is a warning and not an error", (options, path) => {
  expect(reported(options)).toEqual([]);
  expect(componentConfigWarnings(options, argumentPaths)).toEqual([
    { path, message: expect.stringContaining("no effect") },
  ]);
});

test.each([
  [{ patch: "maxPods: 50" }, ["cpuManagerPolicy", "imageGCLowThresholdPercent"]],
  [{ patch: "maxPods: 50\n---\nkubeReserved: {cpu: 1}" }, ["imageGCLowThresholdPercent"]],
  [{ type: "json", patch: "[{op: add, path: /imageGCHighThresholdPercent, value: 95}]" }, ["cpuManagerPolicy"]],
])("the patch %j skips only the rules for its fields", (patch, fields) => {
  const kubelet = { cpuManagerPolicy: "static", imageGCLowThresholdPercent: 90 };
  const patches = [{ target: "kubeletconfiguration", ...patch }];
  expect(reported({ kubelet, patches })).toEqual(fields.map((field) => `cluster.kubelet.${field}`));
});

test.each([
  ["192.0.2.11", true],
  ["2001:db8::11", true],
  ["0.0.0.0", false],
  ["127.0.0.1", false],
  ["::", false],
])("only one machine can listen on %s: %s", (address, isOwn) => {
  const socket = address.includes(":") ? `[${address}]:2381` : `${address}:2381`;
  const etcd = { extraArgs: { "listen-metrics-urls": `http://localhost:2382,http://${socket}` } };
  const paths = ["cluster.etcd.extraArgs.listen-metrics-urls", "cluster.kubelet.address"];
  expect(reported({ etcd, kubelet: { address } })).toEqual(isOwn ? paths : []);
  expect(componentConfigWarnings({ kubeProxy: { metricsBindAddress: socket } }, argumentPaths)).toHaveLength(
    isOwn ? 1 : 0,
  );
});
