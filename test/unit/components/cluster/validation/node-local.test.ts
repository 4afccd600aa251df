import { expect, test } from "vitest";
import { staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const { loadBalancers, ...machines } = staticConfig.machines;
const config = ({ loadBalancer = {}, ...cluster } = {}) => ({
  ...staticConfig,
  machines,
  cluster: { ...staticConfig.cluster, ...cluster, loadBalancer: { nodeLocal: true, ...loadBalancer } },
});

test("needs no other endpoint, and allows a name for outside clients", () => {
  expect(problems(config({ kubeconfigEndpoint: "api.example.com" }))).toEqual([]);
});

test("false is not an endpoint", () => {
  expect(only(config({ loadBalancer: { nodeLocal: false } }))).toMatch(
    problem("machines.loadBalancers", "nodeLocal: true"),
  );
});

test.each([
  ["loadBalancer.virtualAddress", { loadBalancer: { virtualAddress: "192.0.2.100" } }, "its own proxy"],
  ["loadBalancer.kind", { loadBalancer: { kind: "nginx" } }, "health"],
  ["controlPlaneEndpoint", { controlPlaneEndpoint: "api.example.com:6443" }, "kubeconfigEndpoint"],
  ["endpointName", { endpointName: "api.example.com" }, "kubeconfigEndpoint"],
  ["security.tokenJoin", { security: { tokenJoin: true } }, "has no proxy"],
])("refuses %s with the reason", (key, cluster, reason) => {
  expect(only(config(cluster))).toMatch(problem(`cluster.${key}`, "nodeLocal", reason));
});

test("refuses load balancer machines", () => {
  expect(only({ ...config(), machines: { ...machines, loadBalancers } })).toMatch(
    problem("machines.loadBalancers", "nodeLocal"),
  );
});
