import { describe, expect, test } from "vitest";
import { staticConfig } from "../../../../support/fixtures";
import { only } from "../../../../support/problems";
import { problem } from "./expected";

// Unusual machine and install settings. unusual-options.test.ts covers the other options.

describe("machines", () => {
  const { machines } = staticConfig;
  const [first, ...others] = machines.controlPlanes;
  const withFirst = (change: object) => ({
    ...staticConfig,
    machines: { ...machines, controlPlanes: [{ ...first, ...change }, ...others] },
  });
  const proxy = { host: "192.0.2.1", hostKey: first.hostKey };
  const withSsh = (ssh: object) => ({ ...staticConfig, machines: { ...machines, ssh } });

  test.each([
    ["controlPlanes[0].port", ["0", "not a valid port", "1 to 65535"], withFirst({ port: 0 })],
    ["controlPlanes[0].user", ['""', "user name"], withFirst({ user: "" })],
    ["controlPlanes[0].user", ['"-oProxy=x"', "user name"], withFirst({ user: "-oProxy=x" })],
    ["ssh.port", ["99999", "not a valid port", "1 to 65535"], withSsh({ port: 99999 })],
    ["ssh.proxy.port", ["-22", "not a valid port", "1 to 65535"], withSsh({ proxy: { ...proxy, port: -22 } })],
    ["ssh.proxy.user", ['"my name"', "user name"], withSsh({ proxy: { ...proxy, user: "my name" } })],
    [
      "controlPlanes[0].labels.kubeadm-ha/pool",
      ["set automatically", "remove"],
      withFirst({ labels: { "kubeadm-ha/pool": "general" } }),
    ],
    ["controlPlanes[0].labels.a..b/c", ['"a..b/c"', "label key"], withFirst({ labels: { "a..b/c": "" } })],
    ["controlPlanes[0].providerId", ['"aws:///a"b"', "not a provider ID"], withFirst({ providerId: 'aws:///a"b' })],
    [
      "controlPlanes[0].privateAddress",
      ['"fe80::1%eth0"', "neither an IP address nor a DNS name"],
      withFirst({ privateAddress: "fe80::1%eth0" }),
    ],
  ])("rejects an invalid %s: %j", (path, keywords, raw) =>
    expect(only(raw)).toMatch(problem(`machines.${path}`, ...keywords)),
  );

  test("rejects two machines with the same address in different notations", () => {
    const workerPools = [
      {
        name: "general",
        machines: [
          { name: "worker-1", address: "2001:db8::21", privateAddress: "10.0.0.21", hostKey: first.hostKey },
          { name: "worker-2", address: "2001:DB8:0::21", privateAddress: "10.0.0.22", hostKey: first.hostKey },
        ],
      },
    ];
    expect(only({ ...staticConfig, machines: { ...machines, workerPools } })).toMatch(
      problem(
        "machines.workerPools[0].machines[1].address",
        '"2001:DB8:0::21"',
        "already used by machines.workerPools[0].machines[0]",
      ),
    );
  });

  test("rejects brackets around an endpoint host that is not an IPv6 address", () => {
    const { loadBalancers: _, ...lists } = machines;
    for (const host of ["[10.0.0.100]", "[api.example.com]"])
      expect(
        only({
          ...staticConfig,
          machines: lists,
          cluster: { ...staticConfig.cluster, controlPlaneEndpoint: `${host}:6443` },
        }),
      ).toMatch(problem("cluster.controlPlaneEndpoint", `"${host}:6443"`, "host:port"));
  });
});

describe("install options", () => {
  const withInstall = (install: object) => ({
    ...staticConfig,
    cluster: { ...staticConfig.cluster, install: { mode: "packages", ...install } },
  });
  test("rejects a bundle URL that contains a space", () => {
    const install = { mode: "bundle", source: "https://example.com/my bundle", sha256: "a".repeat(64) };
    expect(only(withInstall(install))).toMatch(
      problem("cluster.install.source", '"https://example.com/my bundle"', "absolute directory", "URL"),
    );
  });
  test("rejects a noProxy entry that contains a quote", () => {
    expect(only(withInstall({ proxy: { noProxy: ['a"b'] } }))).toMatch(
      problem("cluster.install.proxy.noProxy[0]", '"a"b"', "not a single host"),
    );
  });
});
