import { expect, test } from "vitest";
import { labConfig, staticConfig } from "../../../../support/fixtures";
import { only, problems } from "../../../../support/problems";
import { problem, report } from "./expected";

type Balancer = { name: string; address: string };
const lb = (host: number): Balancer => ({ name: `lb-${host}`, address: `10.89.40.${host}` });
const lab = (loadBalancers: Balancer[], cluster: object) => ({
  machines: { ...labConfig.machines, loadBalancers },
  cluster: { ...labConfig.cluster, ...cluster },
});
const pair = (loadBalancer: object, cluster: object = {}) => lab([lb(8), lb(9)], { loadBalancer, ...cluster });
const shared = { virtualAddress: "10.89.40.10" };
const vipPath = "cluster.loadBalancer.virtualAddress";

test("accepts one HAProxy or NGINX load balancer, or two that share a virtual IP", () => {
  expect(problems(lab([lb(8)], { loadBalancer: { kind: "haproxy" } }))).toEqual([]);
  expect(problems(lab([lb(8)], { loadBalancer: { kind: "nginx" } }))).toEqual([]);
  expect(problems(pair(shared))).toEqual([]);
  // A single load balancer may have a virtual IP, for example while the second one is being added or replaced.
  expect(problems(lab([lb(8)], { loadBalancer: shared }))).toEqual([]);
  expect(problems(pair({ ...shared, kind: "nginx", virtualRouterId: 255, interface: "eth0.7" }))).toEqual([]);
});

test.each([
  ["two load balancers without a virtual IP", pair({}), problem(vipPath, "missing", "2 load balancers")],
  [
    "three load balancers",
    lab([lb(7), lb(8), lb(9)], { loadBalancer: shared }),
    problem("machines.loadBalancers", "3 load balancers", vipPath, "controlPlaneEndpoint"),
  ],
  [
    "an unknown kind of load balancer",
    pair({ ...shared, kind: "envoy" }),
    problem("cluster.loadBalancer.kind", '"envoy"', "not allowed", "haproxy, nginx"),
  ],
  [
    "a virtual IP that is a DNS name",
    pair({ virtualAddress: "api.example.com" }),
    problem(vipPath, '"api.example.com"', "not an IP address"),
  ],
  [
    "a virtual IP that is a machine's address",
    pair({ virtualAddress: "10.89.40.12" }),
    problem(vipPath, '"10.89.40.12"', "address of machines.controlPlanes[1]"),
  ],
  [
    "a virtual IP outside the lab's subnet",
    pair({ virtualAddress: "10.89.41.10" }),
    problem(vipPath, '"10.89.41.10"', "outside", "10.89.40.0/24"),
  ],
  [
    "a VRRP router ID above 255",
    pair({ ...shared, virtualRouterId: 256 }),
    problem("cluster.loadBalancer.virtualRouterId", "256", "router ID", "1 to 255"),
  ],
  [
    "an invalid network interface name",
    pair({ ...shared, interface: "eth0 }" }),
    problem("cluster.loadBalancer.interface", '"eth0 }"', "interface name", "ip link"),
  ],
])("rejects %s", (_, raw, expected) => expect(only(raw)).toMatch(expected));

test("rejects an IPv6 virtual IP for IPv4 load balancers", () => {
  expect(problems(pair({ virtualAddress: "2001:db8::10" })).join("\n")).toMatch(
    problem(vipPath, '"2001:db8::10"', "IPv6", "10.89.40.8 and 10.89.40.9", "same IP family"),
  );
});

test("rejects a virtual IP inside podCidr or serviceCidr", () => {
  const { controlPlanes, ...machines } = staticConfig.machines;
  const [balancer] = machines.loadBalancers;
  const raw = (virtualAddress: string) => ({
    ...staticConfig,
    machines: {
      ...staticConfig.machines,
      loadBalancers: [balancer, { ...balancer, name: "lb-2", address: "192.0.2.9", privateAddress: "10.0.0.9" }],
    },
    cluster: { ...staticConfig.cluster, loadBalancer: { virtualAddress } },
  });
  expect(problems(raw("10.0.0.2"))).toEqual([]);
  expect(only(raw("10.244.1.1"))).toMatch(problem(vipPath, '"10.244.1.1"', 'inside podCidr "10.244.0.0/16"'));
  expect(only(raw("10.96.0.1"))).toMatch(problem(vipPath, '"10.96.0.1"', 'inside serviceCidr "10.96.0.0/12"'));
});

test("rejects a load balancer that has only a DNS name if a virtual IP is set", () => {
  const { loadBalancers, ...machines } = staticConfig.machines;
  const [first] = loadBalancers;
  expect(
    only({
      ...staticConfig,
      machines: {
        ...machines,
        loadBalancers: [first, { name: "lb-2", address: "lb-2.example.com", hostKey: first.hostKey }],
      },
      cluster: { ...staticConfig.cluster, loadBalancer: { virtualAddress: "10.0.0.2" } },
    }),
  ).toMatch(problem("machines.loadBalancers[1].address", '"lb-2.example.com"', "not an IPv4 address"));
});

test("rejects load balancer settings without a load balancer, and VRRP settings without a virtual IP", () => {
  expect(only(lab([], { controlPlaneEndpoint: "api.example.com:6443", loadBalancer: { kind: "nginx" } }))).toMatch(
    problem("cluster.loadBalancer", "no effect", 'controlPlaneEndpoint "api.example.com:6443"'),
  );
  expect(problems(lab([lb(8)], { loadBalancer: { virtualRouterId: 7, interface: "eth0" } }))).toEqual(
    report([
      problem("cluster.loadBalancer.interface", "requires virtualAddress"),
      problem("cluster.loadBalancer.virtualRouterId", "requires virtualAddress"),
    ]),
  );
});
