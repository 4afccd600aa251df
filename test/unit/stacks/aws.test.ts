import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkConfig } from "../../../stacks/program/config";
import { hostKey, sshKey } from "../../support/fixtures";
import { only, problems } from "../../support/problems";
import { stackConfig } from "../../support/pulumi/aws";
import { problemAt } from "./problem-line";

const stack = (name: string) => {
  const { "aws:region": region, ...raw } = stackConfig(join(__dirname, `../../../stacks/Pulumi.${name}.example.yaml`));
  return { region: region as string, raw: raw as { machines: Record<string, unknown>; cluster: object } };
};
const { raw } = stack("aws");
const withMachines = (machines: object) => ({ ...raw, machines: { ...raw.machines, ...machines } });
const list = (...names: string[]) => names.map((name) => ({ name }));

test.each(["aws", "aws-external-etcd"])(
  "the example stack %s is valid in its own region, and is rejected in a different region",
  (name) => {
    const { raw, region } = stack(name);
    expect(() => checkConfig(raw, [], { "aws:region": region })).not.toThrow();
    expect(() => checkConfig(raw, [], { "aws:region": "us-east-1" })).toThrow(
      /machines\.zones: eu-central-1a, .* are not in us-east-1.* pulumi config set aws:region eu-central-1$/,
    );
  },
);

test("accepts an existing VPC, an HAProxy machine, a custom DNS name and an existing bastion", () => {
  const subnets = Object.fromEntries(["a", "b", "c"].map((z) => [`eu-central-1${z}`, `subnet-0123456789abcde${z}0`]));
  const network = { vpcId: "vpc-0123456789abcdef0", cidr: "172.31.0.0/16", privateSubnets: subnets };
  expect(problems(withMachines({ network, bastion: undefined, sshCidrs: ["172.31.0.0/16"] }))).toEqual([]);
  expect(problems(withMachines({ networkLoadBalancer: undefined, loadBalancers: list("lb-1") }))).toEqual([]);
  const balancer = { dnsName: "api.example.com", hostedZoneId: "Z0123456789ABCDEFGHIJ" };
  expect(problems(withMachines({ networkLoadBalancer: balancer, image: "debian-12" }))).toEqual([]);
  const proxy = { host: "bastion.example.com", hostKey };
  const behind = withMachines({ bastion: undefined, ssh: { proxy }, sshCidrs: ["10.9.0.0/24"] });
  expect(problems({ ...behind, sshProxyPrivateKey: sshKey })).toEqual([]);
});

test("rejects IPv6 CIDRs, because the machines have only IPv4 addresses", () => {
  const ranges = { podCidr: "10.244.0.0/16,fd00:10:244::/56", serviceCidr: "10.96.0.0/12,fd00:10:96::/112" };
  expect(problems({ ...raw, cluster: { ...raw.cluster, ...ranges } }).slice(1)).toEqual(
    Object.entries(ranges).map(([key, range]) => problemAt(`cluster.${key}`, `"${range}"`, "IPv6", "only IPv4")),
  );
});

test("rejects TLS 1.3 as the minimum version behind a Network Load Balancer", () => {
  const security = { tlsMinVersion: "TLS1.3" };
  expect(problems({ ...raw, cluster: { ...raw.cluster, security } }).slice(1)).toEqual([
    expect.stringContaining("cluster.security.tlsMinVersion: the health checks of a Network Load Balancer"),
  ]);
});

describe("settings that do not work on EC2 or do not tolerate a zone failure", () => {
  test.each([
    [
      { zones: ["eu-central-1a", "eu-central-1b"] },
      problemAt("machines.zones", "eu-central-1a, eu-central-1b", "3 to 8 different zones"),
    ],
    [
      { controlPlanes: [...list("cp-1", "cp-2"), { name: "cp-3", zone: "eu-central-1b" }] },
      problemAt("machines.controlPlanes", "cp-2, cp-3", "eu-central-1b", "quorum", "at most 1 of the 3"),
    ],
    [
      { controlPlanes: [...list("cp-1", "cp-2"), { name: "cp-3", zone: "eu-central-1d" }] },
      problemAt("machines.controlPlanes[2].zone", '"eu-central-1d"', "not listed in zones", "eu-central-1c"),
    ],
    [
      { workerPools: [{ name: "general", machines: list("solo") }] },
      problemAt("machines.workerPools[0].machines[0].zone", "missing", '"solo"', "number"),
    ],
    [
      { instanceTypes: { controlPlane: "m6i" } },
      problemAt("machines.instanceTypes.controlPlane", '"m6i"', "not an instance type"),
    ],
    [
      { instanceTypes: { controlPlane: "m7g.medium" } },
      problemAt("machines.instanceTypes.controlPlane", '"m7g.medium"', "2 CPUs", "1700 MB"),
    ],
    [{ instanceTypes: { etcd: "m4.large" } }, problemAt("machines.instanceTypes.etcd", '"m4.large"', "not a Nitro")],
    [
      { etcd: [...list("etcd-1", "etcd-2"), { name: "etcd-3", instanceType: "m7g.large" }] },
      problemAt("machines.etcd", "x86_64 and arm64", "one architecture"),
    ],
    [{ rootVolumeSize: 7 }, problemAt("machines.rootVolumeSize", "7 GiB", "20 to 16384")],
    [
      { etcdVolume: { size: 8, iops: 6000 } },
      problemAt("machines.etcdVolume.iops", "6000", "3000 to 80000", "500 per GiB"),
    ],
    [
      { etcdVolume: { throughput: 1000 } },
      problemAt("machines.etcdVolume.throughput", "1000 MiB/s", "125 to 2000", "iops (3000)"),
    ],
    [{ network: { cidr: "10.0.0.0/12" } }, problemAt("machines.network.cidr", '"10.0.0.0/12"', "/16 to /24")],
    [
      { network: { cidr: "10.96.0.0/16" } },
      problemAt("cluster.serviceCidr", '"10.96.0.0/12" overlaps', 'network.cidr "10.96.0.0/16"'),
    ],
    [
      { bastion: { allowedCidrs: ["203.0.113.7"] } },
      problemAt("machines.bastion.allowedCidrs[0]", '"203.0.113.7"', "not a valid IPv4 CIDR"),
    ],
    [{ bastion: undefined }, problemAt("machines.sshCidrs", "empty", "bastion is not set")],
    [
      { networkLoadBalancer: { scheme: "internet-facing" }, network: { nat: "none" } },
      problemAt("machines.apiCidrs", "empty", "internet-facing", "no NAT gateway"),
    ],
    [
      { networkLoadBalancer: { dnsName: "api.example.com" } },
      problemAt("machines.networkLoadBalancer.hostedZoneId", "missing", "dnsName"),
    ],
    [{ podNetwork: [{ protocol: "udp", port: 0 }] }, problemAt("machines.podNetwork[0].port", "0 is not a valid port")],
    [
      { podNetwork: [...Array(2)].map(() => ({ protocol: "udp", port: 4789 })) },
      problemAt("machines.podNetwork[1]", "udp 4789", "twice"),
    ],
    [
      { podNetwork: [{ protocol: "tcp", port: 10250 }] },
      problemAt("machines.podNetwork[0].port", "10250", "own rules"),
    ],
    [
      { podNetwork: [{ protocol: "icmp", port: 1 }] },
      problemAt("machines.podNetwork[0].protocol", '"icmp"', "not allowed", "tcp, udp"),
    ],
    [
      { image: "centos-7" },
      problemAt("machines.image", '"centos-7"', "not allowed", "ubuntu-24.04, ubuntu-22.04, debian-13, debian-12"),
    ],
    [
      { network: { nat: "gateway" } },
      problemAt("machines.network.nat", '"gateway"', "not allowed", "per-zone, single, none"),
    ],
    [{ tags: { "aws:x": "y" } }, problemAt("machines.tags.aws:x", '"aws:x"', "not a valid tag key")],
  ])("rejects %j", (machines, problem) => expect(only(withMachines(machines))).toEqual(problem));

  test("rejects zones in an unsupported AWS partition", () => {
    const zones = ["us-gov-west-1a", "us-gov-west-1b", "us-gov-west-1c"];
    expect(problems(withMachines({ zones })).slice(1)).toEqual(
      zones.map((zone, i) => problemAt(`machines.zones[${i}]`, `"${zone}"`, "unsupported AWS partition")),
    );
  });
  test("rejects a bundle if the instance types have different architectures", () => {
    const install = { mode: "bundle", source: "/opt/bundle", sha256: "0".repeat(64) };
    const mixed = withMachines({ instanceTypes: { worker: "m7g.large" } });
    expect(problems(mixed)).toEqual([]);
    expect(only({ ...mixed, cluster: { ...raw.cluster, install } })).toEqual(
      problemAt("cluster.install.mode", "bundle", "x86_64 and arm64", "mode: packages"),
    );
  });
  test("rejects an existing bastion with an invalid host and host key", () => {
    const ssh = { proxy: { host: "bastion example", hostKey: "SHA256:abc" } };
    const behind = withMachines({ bastion: undefined, ssh, sshCidrs: ["10.9.0.0/24"] });
    expect(problems({ ...behind, sshProxyPrivateKey: sshKey }).slice(1)).toEqual([
      problemAt("machines.ssh.proxy.host", '"bastion example"', "neither an IP address nor a DNS name"),
      problemAt("machines.ssh.proxy.hostKey", '"SHA256:abc"', "not an SSH host public key"),
    ]);
  });
  test("rejects an etcd data directory outside the etcd volume", () => {
    expect(only({ ...raw, cluster: { ...raw.cluster, etcd: { dataDir: "/data/etcd" } } })).toEqual(
      problemAt("cluster.etcd.dataDir", '"/data/etcd"', "not on the etcd volume", "/var/lib/etcd"),
    );
  });
  test("rejects sshPrivateKey, because the key is generated", () => {
    expect(only({ ...raw, sshPrivateKey: "KEY" })).toEqual(problemAt("sshPrivateKey", "not used", "generated"));
  });
});

test("a pool with a count has numbered machines", () => {
  const { machines } = checkConfig(withMachines({ workerPools: [{ name: "big", count: 2 }] }));
  expect(machines.workerPools[0].machines).toEqual(list("big-1", "big-2"));
});

test.each([
  [{ workerPools: [{ name: "big" }] }, "workerPools[0]", "either count or machines"],
  [{ workerPools: [{ name: "big", count: 1, machines: [] }] }, "workerPools[0]", "either count or machines"],
  [{ workerPools: [{ name: "big", count: 9, instanceType: "huge" }] }, "workerPools[0].instanceType", '"huge"'],
  [{ workerPools: [{ name: "big", count: 9, rootVolumeSize: 5 }] }, "workerPools[0].rootVolumeSize", "5 GiB"],
  [{ amiId: "ubuntu" }, "amiId", '"ubuntu"'],
  [{ extraSecurityGroupIds: { worker: ["web"] } }, "extraSecurityGroupIds.worker[0]", '"web"'],
  [{ managedPolicyArns: { etcd: ["ReadOnly"] } }, "managedPolicyArns.etcd[0]", '"ReadOnly"'],
  [{ authorizedKeys: [`${hostKey}\n${hostKey}`] }, "authorizedKeys[0]", "not a public SSH key"],
  [{ cloudInit: "#!/bin/sh\necho hello" }, "cloudInit", "not a cloud-config map"],
  [{ authorizedKeys: [hostKey.slice(0, 60)] }, "authorizedKeys[0]", "truncated"],
  [{ authorizedKeys: [`command="ls" ${hostKey}`] }, "authorizedKeys[0]", "an option other than from"],
  [{ workerPools: [{ name: "General", count: 2 }] }, "workerPools[0].name", '"General"'],
  [{ cloudInit: { packages: ["a"] } }, "cloudInit", '"cloudInit: |"'],
  [{ cloudInit: "chpasswd: { list: ['ubuntu:a'] }" }, "cloudInit", "expired password for ubuntu"],
  [{ cloudInit: "a: [" }, "cloudInit", "YAML"],
  [{ cloudInit: "ssh_keys: {}" }, "cloudInit", "ssh_keys"],
  [{ cloudInit: "runcmd: reboot" }, "cloudInit", "not a list"],
  [{ cloudInit: "users: [alice]" }, "cloudInit", '"default"'],
  [{ cloudInit: `runcmd: [${"x".repeat(9000)}]` }, "cloudInit", "at most 8192"],
])("rejects an invalid addition (%#)", (machines, path, text) => {
  expect(problems(withMachines(machines)).slice(1)).toEqual([problemAt(`machines.${path}`, text)]);
});
