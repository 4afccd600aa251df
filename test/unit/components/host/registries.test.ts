import * as pulumi from "@pulumi/pulumi";
import { beforeAll, describe, expect, test } from "vitest";
import { InstallMode, KubeadmHosts, type KubeadmHostsArgs } from "../../../../components";
import { registryFiles } from "../../../../components/host/registries";
import { checkConfig } from "../../../../stacks/program/config";
import { newAuthority } from "../../../support/authority";
import { hostKey, labConfig, sshKey, staticConfig } from "../../../support/fixtures";
import { type Registration, recordGraph, recordProgram } from "../../../support/pulumi/graph";

const password = "Correct Horse";
const login = `Basic ${Buffer.from(`robot:${password}`).toString("base64")}`;
let ca: string;
beforeAll(async () => {
  ca = (await newAuthority()).certificate;
});

describe("containerd's registry files", () => {
  test("contain the CA and credentials of a registry without a mirror", () => {
    const files = registryFiles({
      registries: [{ host: "registry.example.com:5000", ca: `${ca.trim()}`, username: "robot", password }],
    });
    expect(files).toEqual({
      "registry.example.com:5000/hosts.toml": `server = 'https://registry.example.com:5000'
ca = '/etc/containerd/certs.d/registry.example.com:5000/ca.crt'
[header]
  Authorization = '${login}'
[host]
`,
      "registry.example.com:5000/ca.crt": `${ca.trim()}\n`,
    });
  });

  test("apply a registry's credentials to a mirror on the same host, with or without port 443", () => {
    const files = registryFiles({
      registryMirrors: {
        "registry.k8s.io": "https://mirror.example.com:443",
        "docker.io": "https://other.example.com",
      },
      registries: [
        { host: "mirror.example.com", username: "robot", password },
        { host: "docker.io", skipVerify: true },
      ],
    });
    expect(files["registry.k8s.io/hosts.toml"]).toBe(`server = 'https://registry.k8s.io'
[host.'https://mirror.example.com:443']
  capabilities = ['pull', 'resolve']
[host.'https://mirror.example.com:443'.header]
  Authorization = '${login}'
`);
    expect(files["docker.io/hosts.toml"]).toBe(`server = 'https://registry-1.docker.io'
skip_verify = true
[host.'https://other.example.com']
  capabilities = ['pull', 'resolve']
`);
    expect(Object.keys(files)).toEqual([
      "registry.k8s.io/hosts.toml",
      "docker.io/hosts.toml",
      "mirror.example.com/hosts.toml",
    ]);
  });

  test("set override_path only if the mirror's path is below /v2/", () => {
    const text = (mirror: string) =>
      registryFiles({ registryMirrors: { "docker.io": mirror } })["docker.io/hosts.toml"];
    expect(text("https://harbor.example.com/v2/proxy")).toContain("  override_path = true\n");
    for (const other of ["https://nexus.example.com/repository/docker", "https://a.test/v2", "https://a.test/v2/"])
      expect(text(other)).not.toContain("override_path");
  });
});

describe("registry validation", () => {
  const problems = (install: object) => {
    try {
      checkConfig({ ...labConfig, cluster: { ...labConfig.cluster, install } });
    } catch (error) {
      expect((error as Error).message).not.toContain(password);
      return (error as Error).message
        .split("\n")
        .flatMap((line) => /^ {2}cluster\.install\.(.*)/.exec(line)?.[1] ?? []);
    }
    return [];
  };
  const found = (...registries: object[]) => problems({ mode: "packages", registries });
  const matching = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

  test("rejects an invalid or duplicate host", () => {
    expect(found({ host: "https://ghcr.io" }, { host: "ghcr.io" }, { host: "ghcr.io" })).toEqual(
      matching(
        /^registries\[0\]\.host: "https:\/\/ghcr\.io" .*not a registry/,
        /^registries\[2\]\.host: "ghcr\.io" .*also .*registries\[1\]/,
      ),
    );
  });

  test("rejects incomplete or invalid credentials", () => {
    expect(found({ host: "a.test", username: "robot" }, { host: "b.test", password })).toEqual(
      matching(/^registries\[0\]\.password: missing.*"robot"/, /^registries\[1\]\.username: missing/),
    );
    expect(found({ host: "a.test", username: "ro:bot", password: `${password}\n` })).toEqual(
      matching(/^registries\[0\]\.password: .*line break/, /^registries\[0\]\.username: "ro:bot" .*colons/),
    );
    expect(found({ host: "a.test", username: "robot", password: 12345 })).toEqual(
      matching(/^registries\[0\]\.password: \D*number\D*quotes/),
    );
  });

  test("rejects a password that would be sent over HTTP, or that is in a mirror's URL", () => {
    const registries = [{ host: "a.test:5000", username: "robot", password }];
    expect(problems({ mode: "packages", registryMirrors: { "ghcr.io": "http://a.test:5000" }, registries })).toEqual(
      matching(/^registries\[0\]\.password: .*unencrypted .*"http:\/\/a\.test:5000".* https .*registryMirrors/),
    );
    expect(problems({ mode: "packages", registryMirrors: { "ghcr.io": `https://robot:${password}@a.test` } })).toEqual(
      matching(
        /^registryMirrors\.ghcr\.io: "https:\/\/…@a\.test" .*not an http/,
        /^registryMirrors\.ghcr\.io: "https:\/\/…@a\.test" .*credentials.*install\.registries/,
      ),
    );
  });

  test("rejects a CA that is a file path, or that is combined with skipVerify", () => {
    expect(found({ host: "a.test", ca: "/etc/ssl/own.pem" }, { host: "b.test", ca, skipVerify: true })).toEqual(
      matching(
        /^registries\[0\]\.ca: "\/etc\/ssl\/own\.pem" .*file path.*BEGIN CERTIFICATE/,
        /^registries\[1\]\.skipVerify: .*true.* ca .*ignored/,
      ),
    );
  });

  test("rejects registry options in mode preinstalled, where they would have no effect", () => {
    expect(problems({ mode: "preinstalled", registries: [], registryMirrors: {} })).toEqual(
      matching(
        /^registries: .*not apply .*preinstalled.*packages or bundle/,
        /^registryMirrors: .*not apply .*preinstalled.*packages or bundle/,
      ),
    );
  });

  test("does not print a password that was set without --path", () => {
    const key = "cluster.install.registries[0].password";
    expect(() => checkConfig({ ...labConfig, [key]: password })).toThrow(
      `pulumi config set --secret --path '${key}' < FILE`,
    );
    expect(() => checkConfig({ ...labConfig, [key]: password })).not.toThrow(password);
  });
});

describe("registry passwords", () => {
  let graph: Registration[];
  beforeAll(async () => {
    const etcd = [1, 2, 3].map((i) => ({ name: `etcd-${i}`, address: `10.0.1.${i}`, hostKey }));
    const pool = [{ name: "node-1", address: "10.0.2.1", hostKey }];
    const machines = { ...staticConfig.machines, etcd, workerPools: [{ name: "small", machines: pool }] };
    const registries = [{ host: "a.test", ca, username: "robot", password }];
    const cluster = { ...staticConfig.cluster, install: { mode: "packages", registries } };
    graph = await recordGraph({ config: { ...staticConfig, machines, cluster }, stack: "prod" });
  });

  test("never appear in plain text in a preview or in the Pulumi state", () => {
    const shown = JSON.stringify(graph.map((r) => ({ ...r, clear: undefined })));
    for (const secret of [password, login, login.slice(6)]) expect(shown).not.toContain(secret);
  });

  test("are sent to the install, join and rollout steps of every node, and to no other machine", () => {
    const recipients = graph.filter((r) => String(r.clear.stdin).includes(login)).map((r) => r.name);
    const steps = ["cp-1", "cp-2", "cp-3", "node-1"].flatMap((name) => [
      `prod-${name}-join`,
      `prod-${name}-stage`,
      `prod-rollout-${name}`,
    ]);
    expect(recipients.sort()).toEqual(["prod-init", ...steps].sort());
  });
});

test("a registry's password and CA can be Outputs of other resources", async () => {
  const install: KubeadmHostsArgs["install"] = {
    mode: InstallMode.Packages,
    registries: [
      { host: "a.test", ca: pulumi.output(ca), username: "robot", password: pulumi.output(Promise.resolve(password)) },
    ],
  };
  const controlPlanes = [{ name: "cp-1", address: "10.0.0.1", ssh: { privateKey: sshKey, hostKey } }];
  const graph = await recordProgram(
    () => new KubeadmHosts("nodes", { kubernetesVersion: "1.36.3", controlPlanes, install }),
    { config: {} },
  );
  const { clear, inputs } = graph.find((r) => r.name === "nodes-cp-1-stage") as Registration;
  expect(String(clear.stdin)).toContain(login);
  expect(String(clear.stdin)).toContain(ca.trim());
  expect(inputs.stdin).toBe("[secret]");
});
