import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { InstallMode } from "../../../components";
import { withDefaults } from "../../../stacks/program/defaults";
import { labConfig, sshKey, staticConfig } from "../../support/fixtures";
import { only, problems } from "../../support/problems";
import { problemAt } from "./problem-line";

const root = join(__dirname, "../../..");

const withCluster = (cluster: object) => ({ ...labConfig, cluster: { ...labConfig.cluster, ...cluster } });
const withMachines = (machines: object) => ({ ...labConfig, machines: { ...labConfig.machines, ...machines } });

test("the lab and static test configurations are valid", () => {
  expect(problems(labConfig)).toEqual([]);
  expect(problems(staticConfig)).toEqual([]);
});

test("the lab and static stack configurations in stacks/ are valid", () => {
  const stacks = readdirSync(join(root, "stacks")).filter((file) => /^Pulumi\.(lab|static).*\.yaml$/.test(file));
  expect(stacks.length).toBeGreaterThanOrEqual(2);
  for (const file of stacks) {
    const { config } = parse(readFileSync(join(root, "stacks", file), "utf8"));
    const raw = Object.fromEntries(
      Object.entries(config)
        .filter(([key]) => !/^(aws|lab):/.test(key))
        .map(([key, value]) => [key.replace("kubeadm-ha:", ""), value]),
    );
    const secret = file.includes("static") ? { sshPrivateKey: sshKey } : {};
    expect(problems({ ...raw, ...secret }), file).toEqual([]);
  }
});

test("reports all schema and semantic problems at once, sorted by path", () => {
  const [cp1, cp2] = labConfig.machines.controlPlanes;
  expect(
    problems({
      machines: {
        ...labConfig.machines,
        controlPlanes: [
          cp1,
          { ...cp2, name: "cp-1" },
          { name: "cp-3", address: "10.89.40.11" },
          { name: "cp-4", address: "10.1.1.1" },
        ],
      },
      cluster: {
        kubernetesVersion: "1.29.1",
        podCIDR: "10.1.0.0/16",
        podCidr: "10.96.0.0/16",
        leaderElection: { leaseDuration: "10s", renewDeadline: "10s" },
      },
    }),
  ).toEqual([
    expect.stringContaining("the configuration has 8 problems"),
    problemAt("cluster.kubernetesVersion", '"1.29.1"', "not a supported", "1.35.x, 1.36.x, 1.37.x"),
    problemAt("cluster.leaderElection.renewDeadline", '"10s"', "too long", 'leaseDuration "10s"'),
    problemAt("cluster.podCidr", '"10.96.0.0/16" overlaps serviceCidr "10.96.0.0/12"'),
    problemAt("cluster.podCIDR", "unknown key", "podCidr"),
    problemAt("machines.controlPlanes", "4 control-plane nodes", "3, 5 or 7"),
    problemAt("machines.controlPlanes[1].name", '"cp-1"', "already used by machines.controlPlanes[0]"),
    problemAt("machines.controlPlanes[2].address", '"10.89.40.11"', "already used by machines.controlPlanes[0]"),
    problemAt("machines.controlPlanes[3].address", '"10.1.1.1"', "outside", "10.89.40.0/24"),
  ]);
});

describe("machines", () => {
  test("rejects two control-plane nodes", () => {
    expect(only(withMachines({ controlPlanes: labConfig.machines.controlPlanes.slice(0, 2) }))).toEqual(
      problemAt("machines.controlPlanes", "2 control-plane nodes", "3, 5 or 7"),
    );
  });
  const withName = (name: string) => {
    const [first, ...others] = labConfig.machines.controlPlanes;
    return withMachines({ controlPlanes: [{ ...first, name }, ...others] });
  };
  test.each(["CP_1", "cp-1.", "cp..1", "-cp", "cp-1.Example.com", "10.0.0.1", "", `${"a".repeat(60)}.com`])(
    "rejects the name %j",
    (name) => {
      expect(only(withName(name))).toEqual(
        problemAt("machines.controlPlanes[0].name", `"${name}"`, "not a valid machine name"),
      );
    },
  );
  test.each(["cp-1.example.com", "1", "a".repeat(63), `${"a".repeat(59)}.com`])("accepts the name %j", (name) => {
    expect(problems(withName(name))).toEqual([]);
  });
  test("rejects invalid labels, zones, provider IDs and DNS names", () => {
    const [first, ...others] = labConfig.machines.controlPlanes;
    const labels = {
      "example.com/disk": "ssd",
      "node-role.kubernetes.io/etcd": "",
      "node.kubernetes.io/pool": "a b",
      _a: "b",
    };
    const raw = withMachines({
      controlPlanes: [
        {
          ...first,
          labels,
          zone: "zone a",
          region: "eu",
          providerId: "i-0123",
          dnsNames: ["CP-1"],
          extraAddresses: ["cp-1"],
        },
        ...others,
      ],
    });
    const path = "machines.controlPlanes[0]";
    expect(problems(raw).slice(1)).toEqual([
      problemAt(`${path}.dnsNames[0]`, '"CP-1"', "not a lowercase DNS name"),
      problemAt(`${path}.extraAddresses[0]`, '"cp-1"', "not an IP address"),
      problemAt(`${path}.labels._a`, '"_a"', "not a valid label key"),
      problemAt(`${path}.labels.node-role.kubernetes.io/etcd`, 'kubelet may not set "node-role.kubernetes.io/etcd"'),
      problemAt(`${path}.labels.node.kubernetes.io/pool`, '"a b"', "not a valid label value"),
      problemAt(`${path}.providerId`, '"i-0123"', "not a provider ID"),
      problemAt(`${path}.zone`, '"zone a"', "not a valid label value"),
    ]);
  });
  test("requires either load balancers or controlPlaneEndpoint, but not both", () => {
    expect(only(withMachines({ loadBalancers: [] }))).toEqual(
      problemAt("machines.loadBalancers", "0 load balancers", "loadBalancer.virtualAddress", "controlPlaneEndpoint"),
    );
    expect(only(withCluster({ controlPlaneEndpoint: "api.example.com:6443" }))).toEqual(
      problemAt("machines.loadBalancers", "1 load balancer", "cannot be combined with controlPlaneEndpoint"),
    );
  });
  test("rejects a controlPlaneEndpoint without a port", () => {
    const raw = {
      ...withMachines({ loadBalancers: [] }),
      cluster: { ...labConfig.cluster, controlPlaneEndpoint: "api.example.com" },
    };
    expect(only(raw)).toEqual(problemAt("cluster.controlPlaneEndpoint", '"api.example.com"', "host:port"));
  });
  test("rejects static machines without sshPrivateKey, or with an invalid host key", () => {
    expect(only({ ...staticConfig, sshPrivateKey: undefined })).toMatch(/^sshPrivateKey: missing, .* set the key/);
    const [first, ...others] = staticConfig.machines.controlPlanes;
    const raw = {
      ...staticConfig,
      machines: { ...staticConfig.machines, controlPlanes: [{ ...first, hostKey: "SHA256:abc" }, ...others] },
    };
    expect(only(raw)).toEqual(
      problemAt("machines.controlPlanes[0].hostKey", '"SHA256:abc"', "not an SSH host public key"),
    );
  });
});

describe("cluster settings", () => {
  test.each([
    [{ podCidr: "10.244.0.0/16x" }, problemAt("cluster.podCidr", '"10.244.0.0/16x"', "not a valid CIDR")],
    [{ podCidr: "10.244.0.1/16" }, problemAt("cluster.podCidr", '"10.244.0.1/16"', "not a valid CIDR", "host bits")],
    [{ podCidr: "10.244.0.0/23" }, problemAt("cluster.podCidr", '"10.244.0.0/23"', "only 2 nodes", "/24", "has 3")],
    [{ serviceCidr: "172.16.0.0/11" }, problemAt("cluster.serviceCidr", '"172.16.0.0/11"', "not a valid CIDR")],
    [{ serviceCidr: "100.64.0.0/10" }, problemAt("cluster.serviceCidr", '"100.64.0.0/10"', "too large", "/12")],
    [
      { leaderElection: { retryPeriod: "9s" } },
      problemAt("cluster.leaderElection.retryPeriod", '"9s"', "too long", 'renewDeadline "10s"', "1.2"),
    ],
    [
      { leaderElection: { leaseDuration: "fast" } },
      problemAt("cluster.leaderElection.leaseDuration", '"fast"', "not a positive duration"),
    ],
    [{ dnsDomain: "cluster_local" }, problemAt("cluster.dnsDomain", '"cluster_local"', "not a DNS domain")],
    [{ extraSans: ["https://api"] }, problemAt("cluster.extraSans[0]", '"https://api"', "neither a DNS name nor")],
    [
      { apiServer: { extraArgs: { "--v": "2" } } },
      problemAt("cluster.apiServer.extraArgs.--v", '"--v"', "not a flag name", "dashes"),
    ],
    [
      { scheduler: { extraArgs: { "leader-elect-retry-period": "2s" } } },
      problemAt("cluster.scheduler.extraArgs.leader-elect-retry-period", "use leaderElection"),
    ],
    [
      { patches: [{ target: "coredns", patch: "{}" }] },
      problemAt("cluster.patches[0].target", '"coredns"', "cannot be patched", "corednsdeployment"),
    ],
    [{ patches: [{ target: "etcd", patch: "/etc/patch.yaml" }] }, problemAt("cluster.patches[0].patch", "not a map")],
    [
      { patches: [{ target: "etcd", type: "json", patch: "op: add" }] },
      problemAt("cluster.patches[0].patch", "not a list of operations"),
    ],
    [{ install: { mode: "preinstalled" } }, problemAt("cluster.install", "lab machines", "mode: packages")],
  ])("rejects %j", (cluster, problem) => expect(only(withCluster(cluster))).toEqual(problem));

  test("rejects a podCidr that contains machine addresses, and names the machines", () => {
    expect(only(withCluster({ podCidr: "10.89.0.0/16" }))).toEqual(
      problemAt("cluster.podCidr", '"10.89.0.0/16"', "addresses of cp-1, cp-2, cp-3, lb-1;"),
    );
  });
});

test("merges kubelet and ignorePreflightErrors with the machine source's defaults, but replaces install", () => {
  const defaults = {
    ignorePreflightErrors: ["NumCPU", "Mem"],
    kubelet: { failSwapOn: false },
    install: { mode: InstallMode.Bundle, source: "/bundle" },
  };
  const given = { kubernetesVersion: "1.36.3", ignorePreflightErrors: ["Mem", "Port-80"], kubelet: { maxPods: 99 } };
  expect(withDefaults(given, defaults)).toMatchObject({
    ignorePreflightErrors: ["NumCPU", "Mem", "Port-80"],
    kubelet: { failSwapOn: false, maxPods: 99 },
    install: defaults.install,
  });
  expect(withDefaults({ install: { mode: InstallMode.Packages } }, defaults).install).toEqual({
    mode: InstallMode.Packages,
  });
  expect(withDefaults({ kubelet: { failSwapOn: true } }, defaults).kubelet).toEqual({ failSwapOn: true });
});
