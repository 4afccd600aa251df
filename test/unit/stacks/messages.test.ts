// The exact wording of stack configuration errors. Other tests assert only paths, values and key words.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { checkConfig } from "../../../stacks/program/config";
import { placeMachines } from "../../../stacks/program/machines-file";
import { hostKey, labConfig, sshKey, staticConfig } from "../../support/fixtures";

const directory = mkdtempSync(join(tmpdir(), "messages-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** The complete error for a configuration, with the temporary directory shown as `/stacks`. */
function errorFor(config: Record<string, unknown>): string {
  const { raw, unread, file } = placeMachines(config, directory);
  try {
    checkConfig(raw, unread, { "aws:region": "eu-central-1" }, file);
  } catch (error) {
    return (error as Error).message.replaceAll(directory, "/stacks");
  }
  return expect.fail("the configuration was accepted");
}

type Base = { machines: object; cluster: object };
type Changes = { machines?: object; cluster?: object; [key: string]: unknown };

/** Defines one test per case. Each test merges the case into a base configuration, and snapshots the error message. */
function snapshotErrors(base: Base, cases: Record<string, Changes>): void {
  test.each(Object.entries(cases))("%s", (_, { machines, cluster, ...top }) => {
    const merged = { machines: { ...base.machines, ...machines }, cluster: { ...base.cluster, ...cluster } };
    expect(errorFor({ ...base, ...top, ...merged })).toMatchSnapshot();
  });
}

const [cp1, cp2, cp3] = staticConfig.machines.controlPlanes;
const named = (...names: string[]) => names.map((name) => ({ name }));

describe("the error for schema violations", () => {
  snapshotErrors(staticConfig, {
    "unknown keys": { color: "blue", machines: { masters: [] }, cluster: { podCIDR: "10.1.0.0/16" } },
    "missing keys": { machines: { controlPlanes: [{}, cp2, cp3] }, cluster: { kubernetesVersion: undefined } },
    "wrong types": {
      machines: { ssh: { port: "22" }, workerPools: {} },
      cluster: { kubernetesVersion: 1.36, backup: null, apiServer: { extraArgs: { profiling: false } } },
      sshPrivateKeyPassphrase: 1234,
    },
    "an invalid cluster name": { cluster: { name: "my cluster" } },
    "values that are not allowed": { machines: { source: "vsphere" }, cluster: { cni: "calico" } },
    "keys that were set without --path": {
      "cluster.podCidr": "10.244.0.0/16",
      "cluster.install": { mode: "packages" },
      "authorities.etcd.privateKey": "secret",
    },
  });
});

describe("the error for static machines", () => {
  snapshotErrors(staticConfig, {
    "invalid numbers of machines": {
      machines: {
        controlPlanes: [cp1, cp2],
        loadBalancers: [],
        etcd: [{ name: "etcd-1", address: "10.0.0.21", hostKey }],
      },
    },
    "invalid and duplicate names and addresses": {
      machines: {
        controlPlanes: [
          { ...cp1, name: "CP_1", address: "a b" },
          { ...cp2, privateAddress: cp1.privateAddress },
          { name: "cp-2", address: "cp-3.example.com", hostKey },
        ],
        loadBalancers: [{ name: "lb-1", address: "127.0.0.1", hostKey }],
      },
    },
    "invalid Node settings": {
      machines: {
        controlPlanes: [
          { ...cp1, labels: { _a: "b", "node-role.kubernetes.io/etcd": "", disk: "a b" } },
          { ...cp2, zone: "zone a", providerId: "i-0123", dnsNames: ["CP-2"] },
          cp3,
        ],
      },
    },
    "invalid SSH settings": {
      machines: {
        ssh: { user: "-admin", port: 70000, proxy: { host: "bastion example", hostKey: hostKey.slice(0, -8) } },
        controlPlanes: [{ ...cp1, hostKey: "SHA256:abc" }, cp2, cp3],
      },
    },
    "a missing private key": { sshPrivateKey: undefined, sshPrivateKeyPassphrase: "s3cret" },
    "a path and a public key instead of private keys": {
      sshPrivateKey: "~/.ssh/id_ed25519",
      sshProxyPrivateKey: hostKey,
    },
    "a truncated private key": { sshPrivateKey: sshKey.slice(0, 80) },
    "a passphrase for an unencrypted key": { sshPrivateKeyPassphrase: "s3cret" },
  });
});

describe("the error for cluster settings", () => {
  snapshotErrors(staticConfig, {
    "invalid CIDRs": { cluster: { podCidr: "10.244.0.1/16", serviceCidr: "100.64.0.0/10" } },
    "overlapping CIDRs": { cluster: { podCidr: "10.0.0.0/23", serviceCidr: "10.0.1.0/29" } },
    "an invalid endpoint together with a load balancer": { cluster: { controlPlaneEndpoint: "api.example.com" } },
    "invalid kubeadm options": {
      cluster: {
        kubernetesVersion: "1.29.1",
        dnsDomain: "cluster_local",
        extraSans: ["https://api"],
        imageRepository: "https://registry.example.com",
        leaderElection: { leaseDuration: "10s", retryPeriod: "9s" },
        apiServer: { extraArgs: { "--v": "2" } },
        scheduler: { extraArgs: { "leader-elect-retry-period": "2s" } },
        kubelet: { kind: "Pod" },
        patches: [{ target: "coredns", patch: "/etc/patch.yaml" }],
      },
    },
    "invalid security options": {
      cluster: {
        security: {
          audit: { policy: "apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [Never]\nrules: [{}]" },
          oidc: { issuerUrl: "https://me:pw@login.example.com", clientId: "" },
          podSecurity: { exemptNamespaces: ["kube-system", "A_b"] },
        },
      },
    },
  });
});

describe("the error for lab machines", () => {
  snapshotErrors(labConfig, {
    "a cluster name": { cluster: { name: "prod" } },
    "settings that the lab does not support": {
      machines: { loadBalancers: [{ name: "network", address: "10.1.1.1" }] },
      cluster: { install: { mode: "preinstalled" } },
      sshPrivateKey: sshKey,
    },
  });
});

describe("the error for AWS machines", () => {
  const machines = {
    source: "aws",
    zones: ["eu-central-1a", "eu-central-1b", "eu-central-1c"],
    controlPlanes: named("cp-1", "cp-2", "cp-3"),
    networkLoadBalancer: {},
    bastion: { allowedCidrs: ["203.0.113.0/24"] },
  };
  const base = { machines, cluster: { kubernetesVersion: "1.36.3" } };
  snapshotErrors(base, {
    "invalid zones": { machines: { zones: ["us-gov-west-1a", "frankfurt"] } },
    "invalid placement": {
      machines: {
        controlPlanes: named("cp-1", "cp-2", "cp-4"),
        workerPools: [{ name: "general", machines: [{ name: "solo" }, { name: "w-1", zone: "eu-central-1d" }] }],
      },
    },
    "invalid instance types": {
      machines: {
        instanceTypes: { controlPlane: "m7g.medium", worker: "m6i" },
        etcd: [
          { name: "etcd-1" },
          { name: "etcd-2", instanceType: "m4.large" },
          { name: "etcd-3", instanceType: "m7g.large" },
        ],
      },
    },
    "invalid volumes and tags": {
      machines: { rootVolumeSize: 7, etcdVolume: { size: 4, iops: 6000, throughput: 3000 }, tags: { "aws:x": "a;b" } },
    },
    "invalid settings for a new VPC": {
      machines: {
        network: { cidr: "10.0.0.0/12", nat: "none", privateSubnets: {} },
        networkLoadBalancer: { scheme: "internet-facing", dnsName: "api" },
        bastion: undefined,
        podNetwork: [
          { protocol: "udp", port: 0 },
          { protocol: "tcp", port: 10250 },
        ],
      },
    },
    "invalid settings for an existing VPC": {
      machines: {
        network: { vpcId: "main", nat: "single", privateSubnets: { "eu-central-1a": "private" } },
        bastion: { allowedCidrs: ["203.0.113.7"] },
        apiCidrs: ["203.0.113.0/24", "203.0.113.0/24"],
      },
    },
    "two bastions": { machines: { ssh: { proxy: { host: "bastion.example.com", hostKey } } } },
    "cluster settings that do not work on AWS": {
      machines: { network: { cidr: "10.96.0.0/16" } },
      cluster: {
        controlPlaneEndpoint: "api.example.com:6443",
        etcd: { dataDir: "/data/etcd" },
        security: { tlsMinVersion: "TLS1.3" },
      },
      sshPrivateKey: sshKey,
    },
  });
});

describe("the error for a machines file", () => {
  test("a missing file", () => {
    expect(errorFor({ ...staticConfig, machines: { file: "missing.yaml" } })).toMatchSnapshot();
  });

  test.each([
    ["an empty file", ""],
    ["a top-level machines key", "machines:\n  source: static\n"],
    ["a duplicate key", "source: static\nsource: aws\n"],
    ["an undefined alias", "source: *static\n"],
    ["a non-breaking space", "source: static\ncontrolPlanes:\u00a0[]\n"],
    ["an invalid machine", stringify({ ...staticConfig.machines, controlPlanes: [{ ...cp1, port: 0 }, cp2, cp3] })],
  ])("%s", (_, text) => {
    writeFileSync(join(directory, "machines.yaml"), text);
    expect(errorFor({ ...staticConfig, machines: { file: "machines.yaml" } })).toMatchSnapshot();
  });
});
