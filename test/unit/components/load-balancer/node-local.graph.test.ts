import { beforeAll, expect, test } from "vitest";
import { labConfig, labFacts } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

let graph: Registration[];

beforeAll(async () => {
  labFacts();
  const workerPools = [{ name: "general", machines: [{ name: "worker-1", address: "10.89.40.31" }] }];
  const machines = { ...labConfig.machines, loadBalancers: [], workerPools };
  const cluster = { ...labConfig.cluster, loadBalancer: { nodeLocal: true } };
  graph = await recordGraph({ config: { machines, cluster }, stack: "lab" });
});

const step = (name: string) => graph.find((each) => each.name === `lab-${name}` && each.type.startsWith("command:"));

test.each([
  ["proxies-cp-1-start", "cp-1-stage"],
  ["init", "proxies-cp-1-start"],
  ["cp-2-join", "proxies-cp-2-start"],
  ["worker-1-join", "proxies-worker-1-start"],
  ["proxies-update", "cp-3-join"],
  ["rollout-cp-1", "proxies-update"],
])("%s waits for %s", (later, earlier) => {
  expect(step(later).dependencies).toContain(`lab-${earlier}`);
});

test("a worker's step gets the list of API servers, but only new settings or CAs rerun it", () => {
  const { stdin, triggers } = step("proxies-worker-1-start").clear;
  expect(stdin).toContain("cp-2 10.89.40.12\n");
  expect(Object.keys(triggers[2]).sort()).toEqual([
    "haproxy.cfg",
    "kubeadm-ha-api-proxy.service",
    "pki/ca.crt",
    "trusted.crt",
  ]);
});
