import { describe, expect, test } from "vitest";
import { staticConfig } from "../../../../support/fixtures";
import { type Any, configOf } from "../../../../support/model";
import { only, problems } from "../../../../support/problems";
import { problem } from "./expected";

const [{ hostKey }] = staticConfig.machines.controlPlanes;
const ipv6Ranges = { podCidr: "fd00:10:244::/56", serviceCidr: "fd00:10:96::/112" };
const bothRanges = { podCidr: "10.244.0.0/16,fd00:10:244::/56", serviceCidr: "10.96.0.0/12,fd00:10:96::/112" };

/**
 * Returns a configuration with three control-plane nodes, a load balancer and a worker. `fields` returns a machine's
 * settings, given the last number of its IP address.
 */
function cluster(fields: (host: number) => object, options: object, changes: Record<string, object> = {}): Any {
  const machine = (name: string, host: number) => ({ name, hostKey, ...fields(host), ...changes[name] });
  return {
    ...staticConfig,
    machines: {
      source: "static",
      controlPlanes: [1, 2, 3].map((i) => machine(`cp-${i}`, 10 + i)),
      loadBalancers: [machine("lb-1", 10)],
      workerPools: [{ name: "general", machines: [machine("worker-1", 21)] }],
    },
    cluster: { ...staticConfig.cluster, ...options },
  };
}
const ipv4 = (host: number) => ({ address: `192.0.2.${host}` });
const ipv6 = (host: number) => ({ address: `2001:db8::${host}` });
const both = (host: number) => ({ ...ipv4(host), secondAddress: `2001:db8::${host}` });
const cp = (i: number) => `machines.controlPlanes[${i}]`;

describe("accepts", () => {
  test.each(["lab-ipv6", "lab-dual-stack"])("stacks/Pulumi.%s.yaml", (stack) =>
    expect(problems(configOf(stack, "10.89.60"))).toEqual([]),
  );
  test("an IPv6-only cluster, with a load balancer machine or an IPv6 controlPlaneEndpoint", () => {
    expect(problems(cluster(ipv6, ipv6Ranges))).toEqual([]);
    const raw = cluster(ipv6, { ...ipv6Ranges, controlPlaneEndpoint: "[2001:db8::100]:6443" });
    expect(problems({ ...raw, machines: { ...raw.machines, loadBalancers: [] } })).toEqual([]);
  });
  test("a dual-stack cluster with either IP family first", () => {
    expect(problems(cluster(both, bothRanges))).toEqual([]);
    const swapped = (host: number) => ({ address: `2001:db8::${host}`, secondAddress: `192.0.2.${host}` });
    const ranges = { podCidr: "fd00:10:244::/56,10.244.0.0/16", serviceCidr: "fd00:10:96::/112,10.96.0.0/12" };
    expect(problems(cluster(swapped, ranges))).toEqual([]);
  });
  test("a dual-stack cluster with a node CIDR mask size for each IP family", () => {
    const extraArgs = { "node-cidr-mask-size-ipv4": "25", "node-cidr-mask-size-ipv6": "72" };
    expect(problems(cluster(both, { ...bothRanges, controllerManager: { extraArgs } }))).toEqual([]);
  });
  test("an SSH address that is link-local or in the other IP family", () => {
    for (const address of ["2001:db8::11", "fe80::11"])
      expect(problems(cluster(ipv4, {}, { "cp-1": { address, privateAddress: "192.0.2.11" } }))).toEqual([]);
  });
});

describe("pod and Service CIDRs", () => {
  test.each([
    [
      "an IPv6 podCidr with the default IPv4 serviceCidr",
      cluster(ipv6, { podCidr: "fd00:10:244::/56" }),
      problem(
        "cluster.serviceCidr",
        '"10.96.0.0/12"',
        "default",
        "is IPv4",
        'podCidr "fd00:10:244::/56" is IPv6',
        "fd00:10:96::/112",
      ),
    ],
    [
      "a dual-stack serviceCidr with an IPv4 podCidr",
      cluster(ipv4, { serviceCidr: bothRanges.serviceCidr, podCidr: "10.200.0.0/16" }),
      problem(
        "cluster.podCidr",
        '"10.200.0.0/16" is IPv4',
        `serviceCidr "${bothRanges.serviceCidr}" is IPv4 and IPv6`,
        bothRanges.podCidr,
      ),
    ],
    [
      "IP families in a different order in podCidr and serviceCidr",
      cluster(both, { ...bothRanges, serviceCidr: "fd00:10:96::/112,10.96.0.0/12" }),
      problem(
        "cluster.serviceCidr",
        '"fd00:10:96::/112,10.96.0.0/12" is IPv6 and IPv4',
        `podCidr "${bothRanges.podCidr}" is IPv4 and IPv6`,
        "same order",
        bothRanges.serviceCidr,
      ),
    ],
    [
      "two CIDRs of the same IP family",
      cluster(ipv4, { podCidr: "10.244.0.0/16,10.245.0.0/16" }),
      problem("cluster.podCidr", '"10.244.0.0/16,10.245.0.0/16"', "two IPv4 CIDRs"),
    ],
    [
      "three CIDRs",
      cluster(both, { ...bothRanges, podCidr: `${bothRanges.podCidr},10.245.0.0/16` }),
      problem("cluster.podCidr", `"${bothRanges.podCidr},10.245.0.0/16"`, "3 CIDRs"),
    ],
    [
      "a space between two CIDRs",
      cluster(both, { ...bothRanges, podCidr: "10.244.0.0/16, fd00:10:244::/56" }),
      problem("cluster.podCidr", '" fd00:10:244::/56"', "not a valid CIDR", "without a space"),
    ],
    [
      "an IPv4 CIDR written as IPv6",
      cluster(ipv4, { podCidr: "::ffff:10.244.0.0/112" }),
      problem("cluster.podCidr", '"::ffff:10.244.0.0/112"', "not a valid CIDR"),
    ],
    [
      "an IPv6 serviceCidr that is too large",
      cluster(ipv6, { ...ipv6Ranges, serviceCidr: "fd00:10:96::/64" }),
      problem("cluster.serviceCidr", '"fd00:10:96::/64"', "too large", "/108"),
    ],
    [
      "a dual-stack podCidr whose IPv6 CIDR is too large",
      cluster(both, { ...bothRanges, podCidr: "10.244.0.0/16,fd12::/40" }),
      problem("cluster.podCidr", '"fd12::/40"', "too large", "/64", "/48", "node-cidr-mask-size-ipv6"),
    ],
    [
      "a dual-stack podCidr whose IPv6 CIDR is too small for all nodes",
      cluster(both, { ...bothRanges, podCidr: "10.244.0.0/16,fd00:10:244::/63" }),
      problem("cluster.podCidr", '"fd00:10:244::/63"', "only 2 nodes", "/64", "4"),
    ],
    [
      "node-cidr-mask-size with a dual-stack podCidr",
      cluster(both, { ...bothRanges, controllerManager: { extraArgs: { "node-cidr-mask-size": "26" } } }),
      problem(
        "cluster.controllerManager.extraArgs.node-cidr-mask-size",
        "dual-stack",
        "node-cidr-mask-size-ipv4",
        "node-cidr-mask-size-ipv6",
      ),
    ],
    [
      "CIDRs that overlap in the second IP family",
      cluster(both, { ...bothRanges, serviceCidr: "10.96.0.0/12,fd00:10:244::/112" }),
      problem("cluster.podCidr", '"fd00:10:244::/56"', 'overlaps serviceCidr "fd00:10:244::/112"'),
    ],
    [
      "a CIDR that contains the machines' second addresses",
      cluster(both, { ...bothRanges, podCidr: "10.244.0.0/16,2001:db8::/56" }),
      problem("cluster.podCidr", '"2001:db8::/56"', "contains", "cp-1, cp-2, cp-3, lb-1, worker-1"),
    ],
  ])("rejects %s", (_, raw, expected) => expect(only(raw)).toMatch(expected));
});

describe("machine addresses", () => {
  test("rejects IPv6 machines with the default IPv4 CIDRs, and suggests IPv6 CIDRs", () =>
    expect(only(cluster(ipv6, {}))).toMatch(
      problem(
        "cluster.podCidr",
        '"10.244.0.0/16"',
        "default",
        "is IPv4",
        "address is IPv6",
        `podCidr ${ipv6Ranges.podCidr}`,
        `serviceCidr ${ipv6Ranges.serviceCidr}`,
      ),
    ));
  test("rejects IPv4 machines if the CIDRs list IPv6 first, and suggests the opposite order", () => {
    const ranges = { podCidr: "fd00:10:244::/56,10.244.0.0/16", serviceCidr: "fd00:10:96::/112,10.96.0.0/12" };
    expect(only(cluster(both, ranges))).toMatch(
      problem(
        "cluster.podCidr",
        `"${ranges.podCidr}"`,
        "begins with IPv6",
        "address is IPv4",
        `podCidr ${bothRanges.podCidr}`,
        `serviceCidr ${bothRanges.serviceCidr}`,
      ),
    );
  });
  test.each([
    [
      "an IPv6 node in an IPv4 cluster",
      cluster(ipv4, {}, { "cp-2": { address: "2001:db8::12" } }),
      problem(`${cp(1)}.address`, '"2001:db8::12" is IPv6', "primary IP family is IPv4", '"10.244.0.0/16"', "default"),
    ],
    [
      "an IPv4 load balancer in an IPv6 cluster",
      cluster(ipv6, ipv6Ranges, { "lb-1": { address: "192.0.2.10" } }),
      problem(
        "machines.loadBalancers[0].address",
        '"192.0.2.10" is IPv4',
        "primary IP family is IPv6",
        '"fd00:10:244::/56"',
      ),
    ],
    [
      "a node without a second address in a dual-stack cluster",
      cluster((host) => (host === 21 ? ipv4(host) : both(host)), bothRanges),
      problem(
        "machines.workerPools[0].machines[0].secondAddress",
        "missing",
        `"${bothRanges.podCidr}"`,
        "IPv6 address",
      ),
    ],
    [
      "a second address in the same IP family as the first address",
      cluster(both, bothRanges, { "cp-1": { secondAddress: "198.51.100.11" } }),
      problem(`${cp(0)}.secondAddress`, '"198.51.100.11" is IPv4', '"192.0.2.11"', "IPv6 address"),
    ],
    [
      "a second address that is a DNS name",
      cluster(both, bothRanges, { "cp-1": { secondAddress: "cp-1.example.com" } }),
      problem(`${cp(0)}.secondAddress`, '"cp-1.example.com"', "not an IP address"),
    ],
    [
      "a second address in a single-stack cluster",
      cluster(ipv4, {}, { "cp-1": { secondAddress: "2001:db8::11" } }),
      problem(
        `${cp(0)}.secondAddress`,
        '"2001:db8::11"',
        "requires a dual-stack",
        '"10.244.0.0/16"',
        `podCidr ${bothRanges.podCidr}`,
      ),
    ],
    [
      "a link-local second address",
      cluster(both, bothRanges, { "cp-1": { secondAddress: "fe80::11" } }),
      problem(`${cp(0)}.secondAddress`, '"fe80::11"', "not reachable"),
    ],
    [
      "a second address that a different machine already uses",
      cluster(both, bothRanges, { "cp-2": { secondAddress: "2001:db8::11" } }),
      problem(`${cp(1)}.secondAddress`, '"2001:db8::11"', `already used by ${cp(0)}`),
    ],
    [
      "an IPv6 address that is not in canonical form",
      cluster(ipv6, ipv6Ranges, { "cp-1": { address: "2001:DB8:0::11" } }),
      problem(`${cp(0)}.address`, '"2001:DB8:0::11"', "canonical form", "write 2001:db8::11"),
    ],
    [
      "an IPv6 address with a zone ID",
      cluster(ipv6, ipv6Ranges, { "cp-1": { address: "2001:db8::11%eth0" } }),
      problem(`${cp(0)}.address`, '"2001:db8::11%eth0"', "neither an IP address nor a DNS name"),
    ],
  ])("rejects %s", (_, raw, expected) => expect(only(raw)).toMatch(expected));

  test("rejects an IPv4-mapped IPv6 address, and a duplicate address in a different notation", () => {
    const mapped = cluster(ipv4, {}, { "cp-1": { address: "::ffff:192.0.2.11" } });
    expect(problems(mapped).join("\n")).toMatch(
      problem(`${cp(0)}.address`, '"::ffff:192.0.2.11"', "written as IPv6", "write 192.0.2.11"),
    );
    const twice = cluster(ipv6, ipv6Ranges, { "cp-2": { address: "2001:db8:0:0::11" } });
    expect(problems(twice).join("\n")).toMatch(
      problem(`${cp(1)}.address`, '"2001:db8:0:0::11"', `already used by ${cp(0)}`),
    );
  });

  test("rejects a second address on an etcd machine, even in a dual-stack cluster", () => {
    const raw = cluster(both, bothRanges);
    const etcd = [31, 32, 33].map((host) => ({ name: `etcd-${host}`, hostKey, ...ipv4(host) }));
    const machines = { ...raw.machines, etcd };
    expect(problems({ ...raw, machines })).toEqual([]);
    expect(only({ ...raw, machines: { ...machines, etcd: [{ ...etcd[0], ...both(31) }, ...etcd.slice(1)] } })).toMatch(
      problem("machines.etcd[0].secondAddress", '"2001:db8::31"', "no effect", "remove"),
    );
  });
});

test("rejects an IPv4 controlPlaneEndpoint in an IPv6-only cluster", () => {
  const raw = cluster(ipv6, { ...ipv6Ranges, controlPlaneEndpoint: "192.0.2.100:6443" });
  expect(only({ ...raw, machines: { ...raw.machines, loadBalancers: [] } })).toMatch(
    problem("cluster.controlPlaneEndpoint", '"192.0.2.100" is IPv4', "only IPv6"),
  );
});

test("accepts an IPv6 virtual IP unless it is link-local, non-canonical or inside serviceCidr", () => {
  const raw = cluster(ipv6, { ...ipv6Ranges, loadBalancer: { virtualAddress: "2001:db8::9" } });
  const [first] = raw.machines.loadBalancers;
  const pair = (second: object, virtualAddress = "2001:db8::9") => ({
    ...raw,
    machines: { ...raw.machines, loadBalancers: [first, { name: "lb-2", hostKey, ...second }] },
    cluster: { ...raw.cluster, loadBalancer: { virtualAddress } },
  });
  const at = "cluster.loadBalancer.virtualAddress";
  expect(problems(pair(ipv6(8)))).toEqual([]);
  expect(only(pair(ipv6(8), "fe80::9"))).toMatch(problem(at, '"fe80::9"', "not reachable"));
  expect(only(pair(ipv6(8), "2001:db8:0::9"))).toMatch(
    problem(at, '"2001:db8:0::9"', "canonical form", "write 2001:db8::9"),
  );
  expect(only(pair(ipv6(8), "fd00:10:96::1"))).toMatch(
    problem(at, '"fd00:10:96::1"', 'inside serviceCidr "fd00:10:96::/112"'),
  );
});
