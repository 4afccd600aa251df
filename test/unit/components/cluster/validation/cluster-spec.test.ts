import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import type { KubeadmClusterArgs } from "../../../../../components";
import { validateCluster } from "../../../../../components/cluster/validation/cluster-spec";
import { hostKey } from "../../../../support/fixtures";
import { errorLines, problem, report } from "./expected";

const release = (given: KubeadmClusterArgs) => validateCluster("prod", given).release;
const title = 'KubeadmCluster "prod"';

const ssh = { privateKey: pulumi.secret("KEY"), hostKey };
const unresolved = pulumi.output(Promise.resolve("10.0.0.1"));
const args = (more: Partial<KubeadmClusterArgs>): KubeadmClusterArgs => ({
  kubernetesVersion: "1.36.3",
  controlPlanes: ["cp-1", "cp-2", "cp-3"].map((name) => ({ name, address: unresolved, ssh })),
  controlPlaneEndpoint: unresolved,
  ...more,
});

test("counts an unresolved Output or Promise as set, without validating its value", () => {
  expect(() => release(args({}))).not.toThrow();
  expect(() => release(args({ controlPlaneEndpoint: Promise.resolve("api:6443") }))).not.toThrow();
  expect(() => release(args({ controlPlaneEndpoint: undefined }))).toThrow(
    problem("loadBalancers", "0 load balancers"),
  );
});

test("requires a host key for each machine and bastion, and treats an undefined key as missing", () => {
  const keys: Record<string, string> = {};
  const { controlPlanes } = args({});
  const [cp1, ...others] = controlPlanes;
  const without = (ssh: object) => () =>
    release(args({ controlPlanes: [{ ...cp1, ssh: ssh as typeof cp1.ssh }, ...others] }));
  expect(without({ ...ssh, hostKey: keys["cp-1"] })).toThrow(problem("controlPlanes[0].ssh.hostKey", "missing"));
  expect(without({ ...ssh, proxy: { host: "b", privateKey: "KEY" } })).toThrow(
    problem("controlPlanes[0].ssh.proxy.hostKey", "missing"),
  );
  expect(without({ ...ssh, hostKey: unresolved })).not.toThrow();
});

test("validates options against the configuration schema, for programs that are not type-checked", () => {
  const options = (more: object) => () => release(args(more as Partial<KubeadmClusterArgs>));
  expect(errorLines(options({ backups: {}, certificates: { mode: "Kubeadm" } }))).toEqual(
    report([problem("backups", "unknown key"), problem("certificates.mode", '"Kubeadm"', "not allowed")], title),
  );
  expect(options({ backup: null })).toThrow(problem("backup", "empty", "object"));
  expect(options({ apiServer: { extraArgs: { profiling: false } } })).toThrow(
    problem("apiServer.extraArgs.profiling", "false", "wrong type", "string", "in quotes"),
  );
  // `config.getObject` returns undefined for a key that is not set.
  expect(options({ etcdEndpoints: undefined, podCidr: undefined })).not.toThrow();
});

test("rejects a custom CA with an unknown name or without a private key", () => {
  const authorities = (given: object) => () =>
    release(args({ authorities: given as KubeadmClusterArgs["authorities"] }));
  expect(authorities({ frontproxy: {} })).toThrow(
    problem("authorities.frontproxy", "unknown key", "did you mean frontProxy"),
  );
  expect(authorities({ cluster: { certificate: "PEM" } })).toThrow(
    problem("authorities.cluster.privateKey", "missing", "PEM"),
  );
  expect(authorities({ cluster: { certificate: unresolved, privateKey: unresolved } })).not.toThrow();
});

test("rejects a machine list that is a map, null or missing, and reports its path", () => {
  const lists = (more: object) => () => release(args(more as Partial<KubeadmClusterArgs>));
  expect(errorLines(lists({ controlPlanes: { "cp-1": {} }, workerPools: null }))).toEqual(
    report([problem("controlPlanes", "not a list"), problem("workerPools", "not a list")], title),
  );
  expect(lists({ workerPools: [{ name: "general" }] })).toThrow(problem("workerPools[0].machines", "missing", "list"));
});

test("reports the component's argument names instead of the stack configuration keys", () => {
  const etcdMachines = [{ name: "cp-1", address: "10.0.0.1", ssh }];
  expect(errorLines(() => release(args({ etcdMachines, etcd: { snapshotCount: 0 } })))).toEqual(
    report(
      [
        problem("etcd.snapshotCount", "0", "greater than 0"),
        problem("etcdMachines", "1 etcd", "3, 5 or 7"),
        problem("etcdMachines[0].name", '"cp-1"', "already used"),
      ],
      title,
    ),
  );
});

test("validates a plain list entry that follows an Output, and reports it at its own index", () => {
  const { controlPlanes } = args({});
  const dnsNames = [unresolved, "A.example.com"];
  const given = args({ controlPlanes: [{ ...controlPlanes[0], dnsNames }, ...controlPlanes.slice(1)] });
  expect(errorLines(() => release(given))).toEqual(
    report([problem("controlPlanes[0].dnsNames[1]", '"A.example.com"', "lowercase")], title),
  );
});
