import { describe, expect, test } from "vitest";
import { labConfig, staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const { machines } = staticConfig;
const [{ hostKey }] = machines.controlPlanes;

describe("controlPlaneEndpoint", () => {
  const { loadBalancers: _, ...lists } = machines;
  const workerPools = [{ name: "general", machines: [{ name: "worker-1", address: "192.0.2.21", hostKey }] }];
  const endpoint = (controlPlaneEndpoint: string) => ({
    ...staticConfig,
    machines: { ...lists, workerPools },
    cluster: { ...staticConfig.cluster, controlPlaneEndpoint },
  });
  test("accepts a DNS name or an address that belongs to no machine of the cluster", () => {
    for (const host of ["api.example.com", "192.0.2.100"]) expect(problems(endpoint(`${host}:6443`))).toEqual([]);
  });
  test.each([
    ["192.0.2.11", "controlPlanes[0]"],
    ["10.0.0.12", "controlPlanes[1]"],
    ["cp-3", "controlPlanes[2]"],
    ["192.0.2.21", "workerPools[0].machines[0]"],
  ])("rejects %s, which points to the machine %s", (host, path) => {
    expect(only(endpoint(`${host}:6443`))).toMatch(
      problem("cluster.controlPlaneEndpoint", `"${host}:6443"`, "single machine", `machines.${path}`, "load balancer"),
    );
  });
  test("rejects a machine's second address, even in non-canonical IPv6 form", () => {
    const both = { podCidr: "10.244.0.0/16,fd00:10:244::/56", serviceCidr: "10.96.0.0/12,fd00:10:96::/112" };
    const raw = endpoint("[2001:DB8:0::12]:6443");
    const second = (list: object[]) => list.map((machine, i) => ({ ...machine, secondAddress: `2001:db8::${11 + i}` }));
    const pools = [{ name: "general", machines: [] }];
    const lists = { controlPlanes: second(machines.controlPlanes), workerPools: pools };
    expect(only({ ...raw, machines: { ...raw.machines, ...lists }, cluster: { ...raw.cluster, ...both } })).toMatch(
      problem("cluster.controlPlaneEndpoint", '"[2001:DB8:0::12]:6443"', "single machine", "machines.controlPlanes[1]"),
    );
  });
  test.each(["localhost", "api.localhost", "127.0.0.1", "127.1.2.3", "0.0.0.0", "[::1]", "[::]", "[::ffff:127.0.0.1]"])(
    "rejects %s, which other machines cannot connect to",
    (host) =>
      expect(only(endpoint(`${host}:6443`))).toMatch(
        problem("cluster.controlPlaneEndpoint", `"${host}:6443"`, "not an address", "connect to"),
      ),
  );
});

test("rejects a loopback address as the virtual IP of two load balancers", () => {
  const [lb1] = labConfig.machines.loadBalancers;
  const raw = {
    machines: { ...labConfig.machines, loadBalancers: [lb1, { name: "lb-2", address: "10.89.40.9" }] },
    cluster: { ...labConfig.cluster, loadBalancer: { virtualAddress: "127.0.0.1" } },
  };
  expect(problems(raw).join("\n")).toMatch(
    problem("cluster.loadBalancer.virtualAddress", '"127.0.0.1"', "not reachable"),
  );
});

describe("endpointName", () => {
  const named = (endpointName: string, lists: object = {}) => ({
    ...staticConfig,
    machines: { ...machines, ...lists },
    cluster: { ...staticConfig.cluster, endpointName },
  });
  test("accepts DNS names, including the name of the load balancer machine", () => {
    const [lb1] = machines.loadBalancers;
    expect(problems(named("api.example.com"))).toEqual([]);
    expect(problems(named("api"))).toEqual([]);
    expect(problems(named("lb.example.com", { loadBalancers: [{ ...lb1, address: "lb.example.com" }] }))).toEqual([]);
  });
  test.each([
    "API.example.com",
    "api.example.com.",
    "api.example.com:6443",
    "https://api",
    "10.0.0.10",
    "::1",
    "1.2",
    "",
  ])("rejects %j, which is not a plain lowercase DNS name", (name) =>
    expect(only(named(name))).toMatch(problem("cluster.endpointName", `"${name}"`, "lowercase DNS name")),
  );
  test("rejects the name of a control-plane node, and names that resolve to loopback", () => {
    expect(only(named("cp-2"))).toMatch(
      problem("cluster.endpointName", '"cp-2"', "single machine", "machines.controlPlanes[1]"),
    );
    for (const name of ["localhost", "api.localhost"])
      expect(only(named(name))).toMatch(problem("cluster.endpointName", `"${name}"`, "loopback"));
  });
  test("cannot be combined with controlPlaneEndpoint", () => {
    const raw = named("api.example.com", { loadBalancers: [] });
    expect(only({ ...raw, cluster: { ...raw.cluster, controlPlaneEndpoint: "lb.example.com:6443" } })).toMatch(
      problem("cluster.endpointName", '"api.example.com"', "only to loadBalancers", "remove"),
    );
  });
});
