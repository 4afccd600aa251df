import { Module } from "node:module";
import { beforeAll, expect, test, vi } from "vitest";
import { otherHostKey, sshKey, staticConfig } from "../../../support/fixtures";
import { type Registration, recordGraph } from "../../../support/pulumi/graph";

let graph: Registration[];

const proxy = { host: "bastion.example.com", user: "jump", hostKey: otherHostKey };
const config = { ...staticConfig, machines: { ...staticConfig.machines, ssh: { user: "admin", proxy } } };

const required = vi.spyOn(Module.prototype, "require");

beforeAll(async () => {
  graph = await recordGraph({ config, stack: "prod", preview: true });
});

test("registers only PKI resources and steps for static machines", () => {
  expect([...new Set(graph.filter((r) => !r.type.startsWith("kubeadm-ha:")).map((r) => r.type))].sort()).toEqual([
    "command:local:Command",
    "command:remote:Command",
    "tls:index/certRequest:CertRequest",
    "tls:index/locallySignedCert:LocallySignedCert",
    "tls:index/privateKey:PrivateKey",
    "tls:index/selfSignedCert:SelfSignedCert",
  ]);
});

test("protects the CAs, the service account key and the teardown markers, but not the leaf certificates", () => {
  expect(
    graph
      .filter((r) => r.protect)
      .map((r) => r.name)
      .sort(),
  ).toEqual([
    "prod-dissolve",
    "prod-inventory",
    "prod-pki-ca",
    "prod-pki-ca-key",
    "prod-pki-etcd-ca",
    "prod-pki-etcd-ca-key",
    "prod-pki-front-proxy-ca",
    "prod-pki-front-proxy-ca-key",
    "prod-pki-service-account-key",
    "prod-record",
    "prod-rollout-revisions-record",
    "prod-roster-dissolve",
  ]);
});

test("uses sudo for a non-root user, and connects to each machine's own SSH port", () => {
  const step = (name: string) => graph.find((r) => r.name === name);
  expect(step("prod-cp-1-prepare")?.inputs.create).toMatch(/^sudo -n timeout /);
  expect(step("prod-cp-1-prepare")?.clear.connection).toMatchObject({ host: "192.0.2.11", user: "admin", port: 22 });
  expect(step("prod-cp-3-prepare")?.clear.connection).toMatchObject({ host: "192.0.2.13", port: 2222 });
});

test("every connection uses the bastion and pins the bastion's host key", () => {
  const steps = graph.filter((r) => r.type === "command:remote:Command");
  expect(steps).toHaveLength(26);
  for (const { name, clear } of steps)
    expect(clear.connection, name).toMatchObject({ proxy: { ...proxy, port: 22, privateKey: sshKey } });
});

test("does not load @pulumi/aws for a stack that is not on AWS", () => {
  const loaded = required.mock.calls.map(([name]) => name);
  expect(loaded.filter((name) => /aws/.test(name))).toEqual([]);
});

test("a first preview interpolates no unknown value into an input", () => {
  expect(JSON.stringify(graph)).not.toMatch(/undefined|Calling \[toString\]|\[object Object\]/);
});
