import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import type { KubeadmClusterArgs } from "../../../../../components";
import { clusterSpec } from "../../../../../components/cluster/validation/cluster-spec";
import { hostKey } from "../../../../support/fixtures";

const release = (given: KubeadmClusterArgs) => clusterSpec("prod", given).release;

const ssh = { privateKey: pulumi.secret("KEY"), hostKey };
const later = pulumi.output(Promise.resolve("10.0.0.1"));
const args = (more: Partial<KubeadmClusterArgs>): KubeadmClusterArgs => ({
  kubernetesVersion: "1.36.3",
  controlPlanes: ["cp-1", "cp-2", "cp-3"].map((name) => ({ name, address: later, ssh })),
  controlPlaneEndpoint: later,
  ...more,
});

test("what is known only later is not judged, but for its being there", () => {
  expect(() => release(args({}))).not.toThrow();
  expect(() => release(args({ controlPlaneEndpoint: Promise.resolve("api:6443") }))).not.toThrow();
  expect(() => release(args({ controlPlaneEndpoint: undefined }))).toThrow(/loadBalancers: 0 load balancers;/);
});

test("no machine is reached whose host key nobody has named, be it by a lookup that found nothing", () => {
  const keys: Record<string, string> = {};
  const { controlPlanes } = args({});
  const [cp1, ...others] = controlPlanes;
  const without = (ssh: object) => () =>
    release(args({ controlPlanes: [{ ...cp1, ssh: ssh as typeof cp1.ssh }, ...others] }));
  expect(without({ ...ssh, hostKey: keys["cp-1"] })).toThrow(/controlPlanes\[0\]\.ssh\.hostKey: missing; expected: /);
  expect(without({ ...ssh, proxy: { host: "b", privateKey: "KEY" } })).toThrow(/\.ssh\.proxy\.hostKey: missing; /);
  expect(without({ ...ssh, hostKey: later })).not.toThrow();
});

test("options that nobody has type-checked are judged by the schema of a configuration", () => {
  const options = (more: object) => () => release(args(more as Partial<KubeadmClusterArgs>));
  expect(options({ backups: {}, certificates: { mode: "Kubeadm" } })).toThrow(
    /backups: unknown; known here: .*\n {2}certificates\.mode: "Kubeadm" is not allowed; allowed: /,
  );
  expect(options({ backup: null })).toThrow(/backup: is empty; expected: object/);
  expect(options({ apiServer: { extraArgs: { profiling: false } } })).toThrow(
    /apiServer\.extraArgs\.profiling: false is of the wrong type; expected: string, written in quotes/,
  );
  // As `config.getObject` gives what is not set.
  expect(options({ etcdEndpoints: undefined, podCidr: undefined })).not.toThrow();
});

test("custom CAs that are called otherwise, or lack a key, are not left out without a word", () => {
  const authorities = (given: object) => () =>
    release(args({ authorities: given as KubeadmClusterArgs["authorities"] }));
  expect(authorities({ frontproxy: {} })).toThrow(
    "authorities.frontproxy: unknown; known here: cluster, etcd, frontProxy",
  );
  expect(authorities({ cluster: { certificate: "PEM" } })).toThrow(
    "authorities.cluster.privateKey: missing; expected: the CA's key in PEM",
  );
  expect(authorities({ cluster: { certificate: later, privateKey: later } })).not.toThrow();
});

test("lists that are none, as YAML without hyphens or values gives them, are refused with their paths", () => {
  const lists = (more: object) => () => release(args(more as Partial<KubeadmClusterArgs>));
  expect(lists({ controlPlanes: { "cp-1": {} }, workerPools: null })).toThrow(
    /has 2 problems; .*\n {2}controlPlanes: is no list; expected: .*\n {2}workerPools: is no list; /,
  );
  expect(lists({ workerPools: [{ name: "general" }] })).toThrow("workerPools[0].machines: missing; expected: a list");
});

test("messages name the arguments of the cluster, not the keys of a configuration", () => {
  const etcdMachines = [{ name: "cp-1", address: "10.0.0.1", ssh }];
  expect(() => release(args({ etcdMachines, etcd: { snapshotCount: 0 } }))).toThrow(
    /etcd\.snapshotCount: 0 .*\n {2}etcdMachines: 1 machines .*\n {2}etcdMachines\[0\]\.name: /,
  );
});

test("what is known is judged next to it, at its own path", () => {
  const { controlPlanes } = args({});
  const dnsNames = [later, "A.example.com"];
  expect(() =>
    release(args({ controlPlanes: [{ ...controlPlanes[0], dnsNames }, ...controlPlanes.slice(1)] })),
  ).toThrow(/^KubeadmCluster "prod" has 1 problem; .*\n {2}controlPlanes\[0\]\.dnsNames\[1\]: "A\.example\.com"/);
});
