import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { describe, expect, test } from "vitest";
import { readConfig } from "../../../stacks/program/config";
import { keepSecret, keepSecretInResource } from "../../../stacks/program/secret-propagation";
import { hasSecret, namedProblems, secretTexts, withoutTexts, writtenIn } from "../../../stacks/program/secrets";
import { staticConfig } from "../../support/fixtures";

const cluster = {
  kubernetesVersion: "1.36.3",
  loadBalancer: { kind: "nginx" },
  install: { mode: "bundle", source: "https://me:word@example.com" },
  patches: [
    { target: "etcd", type: "merge", patch: "one: 1\n" },
    { target: "etcd", patch: "two: 2\n" },
  ],
  schedulable: true,
};
const secure = { secure: "v1:abc:def" };
const texts = (written: unknown, value: unknown = cluster, key = "cluster") =>
  secretTexts(key, value, written).map(({ text }) => text);

describe("finding the secrets below a configuration key", () => {
  test("returns only the encrypted values if the stack configuration file matches the value", () => {
    const [first, second] = cluster.patches;
    expect(texts({ ...cluster, patches: [first, { ...second, patch: secure }] })).toEqual(["two: 2\n"]);
    expect(texts({ ...cluster, install: { mode: "bundle", source: secure } })).toEqual(["https://me:word@example.com"]);
  });

  test("returns all strings except harmless values if the file does not show which are secret", () => {
    const all = ["https://me:word@example.com", "one: 1\n", "two: 2\n"];
    const [first] = cluster.patches;
    // The cases for the stack configuration file: it is missing; it differs from the value that the program received
    // (two cases); it has no secrets; the whole key is encrypted.
    for (const written of [
      undefined,
      { ...cluster, patches: [first] },
      { ...cluster, schedulable: false },
      cluster,
      secure,
    ])
      expect(texts(written)).toEqual(all);
    const machines = { source: "static", controlPlanes: [{ name: "cp-1", address: "192.0.2.1" }] };
    expect(texts(undefined, machines, "machines")).toEqual(["192.0.2.1"]);
  });

  test("omits values that are always treated as secrets", () => {
    expect(texts(secure, "-----BEGIN", "sshPrivateKey")).toEqual([]);
    const authorities = { cluster: { certificate: "CERTIFICATE", privateKey: "KEY" } };
    expect(texts(undefined, authorities, "authorities")).toEqual(["CERTIFICATE"]);
    const login = (host: unknown, username: unknown, password: unknown) => ({
      install: { mode: "packages", registries: [{ host, username, password }] },
    });
    const value = login("a.test", "robot", "Correct Horse");
    expect(texts(undefined, value)).toEqual(["a.test", "robot"]);
    expect(texts(login("a.test", "robot", secure), value)).toEqual([]);
    expect(texts(login(secure, "robot", secure), value)).toEqual(["a.test"]);
  });

  test("rejects a secret that is used in resource names", () => {
    const machines = { workerPools: [{ name: "general", machines: [{ name: "worker-1" }] }] };
    const written = { workerPools: [{ name: "general", machines: [{ name: secure }] }] };
    expect(namedProblems(secretTexts("machines", machines, written))).toMatchObject([
      {
        path: "machines.workerPools[0].machines[0].name",
        message: expect.stringMatching(/^cannot be a secret.* resource names.* without --secret/),
      },
    ]);
  });

  test("rejects a secret cluster name", () => {
    const secrets = secretTexts("cluster", { name: "prod" }, { name: secure });
    expect(namedProblems(secrets)).toMatchObject([{ path: "cluster.name" }]);
  });

  test("reads a key from the stack configuration file, and returns undefined if the file is missing", () => {
    const directory = mkdtempSync(join(tmpdir(), "stacks-"));
    expect(writtenIn(directory, "prod", "kubeadm-ha")("cluster")).toBeUndefined();
    writeFileSync(join(directory, "Pulumi.prod.yaml"), "config:\n  kubeadm-ha:cluster:\n    podCidr: 10.0.0.0/8\n");
    expect(writtenIn(directory, "prod", "kubeadm-ha")("cluster")).toEqual({ podCidr: "10.0.0.0/8" });
  });
});

const secrets = ["one: 1\ntwo: it's\n", "short"].map((text) => ({ keys: ["cluster"], text }));

test("readConfig masks secret values in validation errors", () => {
  const key = (name: string) => `${pulumi.getProject()}:${name}`;
  const hidden = { ...staticConfig.cluster, dnsDomain: "Hidden_domain", podCidr: "shown" };
  const { machines, sshPrivateKey } = staticConfig;
  const values = { [key("machines")]: JSON.stringify(machines), [key("cluster")]: JSON.stringify(hidden) };
  pulumi.runtime.setAllConfig({ ...values, [key("sshPrivateKey")]: sshPrivateKey }, [key("cluster")]);
  expect(readConfig).toThrow('cluster.dnsDomain: "[secret]" is not a DNS domain');
  expect(readConfig).toThrow(expect.objectContaining({ message: expect.not.stringContaining("Hidden_domain") }));
  pulumi.runtime.setAllConfig({ ...values, [key("sshPrivateKey")]: sshPrivateKey });
  expect(readConfig).toThrow('cluster.dnsDomain: "Hidden_domain" is not a DNS domain');
});

test("masks secrets in a message in plain, escaped and redacted form", () => {
  const message = 'cluster.a: "one: 1\\ntwo: it\'s" and one: 1\ntwo: it\'s; "short" shorter';
  expect(withoutTexts(message, secrets)).toBe('cluster.a: "[secret]" and [secret]; "[secret]" shorter');
  const address = [{ keys: ["cluster"], text: "https://me:word@example.com" }];
  expect(withoutTexts('"https://…@example.com" is invalid', address)).toBe('"[secret]" is invalid');
});

test("finds a long secret anywhere in a string, and a short secret only as the entire string", () => {
  const has = hasSecret(secrets);
  expect(has("before\none: 1\ntwo: it's\nafter")).toBe(true);
  expect(has("run 'one: 1\ntwo: it'\\''s'")).toBe(true);
  expect([has("short"), has("shorter"), has("")]).toEqual([true, false, false]);
});

test("marks plain values and Outputs as secret if they contain a secret", async () => {
  const markSecrets = keepSecret([{ keys: ["cluster"], text: "secret text" }]);
  const asset = new pulumi.asset.StringAsset("secret text");
  const value = markSecrets({
    list: ["plain", "secret text"],
    later: pulumi.output({ deep: ["a secret text"] }),
    named: pulumi.output({ "a secret text": 1 }),
    plainLater: pulumi.output("plain"),
    stdin: "secret text",
    number: 1,
    asset,
  });
  const isSecret = (each: unknown) => pulumi.isSecret(each as pulumi.Output<unknown>);
  expect([value.list[0], value.stdin, value.number, value.asset]).toEqual(["plain", "secret text", 1, asset]);
  const outputs = [value.list[1], value.later, value.named, value.plainLater];
  expect(await Promise.all(outputs.map(isSecret))).toEqual([true, true, true, false]);
  const other = {};
  expect(keepSecret([])(other)).toBe(other);
});

test("marks secrets in the inputs and outputs of a component", async () => {
  const newResource = ({ name }: pulumi.runtime.MockResourceArgs) => ({ id: name, state: {} });
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "project", "stack");
  const monitor = pulumi.runtime.getMonitor() as unknown as MockMonitor;
  const sent: unknown[] = [];
  const registerResource = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    sent.push(request.getObject()?.toJavaScript());
    return registerResource(request, callback);
  };
  const registerResourceOutputs = monitor.registerResourceOutputs.bind(monitor);
  monitor.registerResourceOutputs = (request, callback) => {
    sent.push(request.getOutputs()?.toJavaScript());
    return registerResourceOutputs(request, callback);
  };
  class Part extends pulumi.ComponentResource {
    constructor(transformation: pulumi.ResourceTransformation) {
      const inputs = { address: "secret.example.com", port: "6443" };
      super("test:index:Part", "part", inputs, { transformations: [transformation] });
      this.registerOutputs({ endpoint: pulumi.output("secret.example.com:6443"), port: "6443" });
    }
  }
  new Part(keepSecretInResource([{ keys: ["cluster"], text: "secret.example.com" }]));
  await pulumi.runtime.disconnect();
  const secret = (value: string) => expect.objectContaining({ value });
  expect(sent).toEqual([
    { address: secret("secret.example.com"), port: "6443" },
    { endpoint: secret("secret.example.com:6443"), port: "6443" },
  ]);
});
