import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { resolveDestinations } from "../../../../cli/lib/login/destinations";
import { loginError } from "../../../../cli/lib/login/host-keys";
import { identityCandidate } from "../../../../cli/lib/login/ssh-keys";
import { readChosenSettings } from "../../../../cli/lib/new-stack/chosen-settings";
import { newStackPath, renderStackConfig } from "../../../../cli/lib/new-stack/config";
import { chooseConfig } from "../../../../cli/lib/new-stack/settings";
import { knownKeys } from "../../../../cli/lib/ssh/known-hosts";
import { hostKey, sshKey } from "../../../support/fixtures";
import { problems } from "../../../support/problems";
import { newSshKey } from "../../../support/ssh-key";

function file(text: string): string {
  const path = join(mkdtempSync(join(tmpdir(), "init-")), "file");
  writeFileSync(path, text);
  return path;
}

describe("flags", () => {
  // The developer's own ~/.ssh/config must not apply.
  beforeAll(() => void vi.stubEnv("HOME", mkdtempSync(join(tmpdir(), "home-"))));
  afterAll(() => vi.unstubAllEnvs());

  test("a host inherits the previous user, and may have a port or an IPv6 address", () => {
    expect(
      resolveDestinations({ ssh: ["admin@A.example.com:2222, 2001:DB8::1", "ops@[2001:db8::2]:23"], workers: ["w"] }),
    ).toEqual({
      controlPlanes: [
        { user: "admin", host: "a.example.com", port: 2222 },
        { user: "admin", host: "2001:db8::1", port: 22 },
        { user: "ops", host: "2001:db8::2", port: 23 },
      ],
      workers: [{ user: "admin", host: "w", port: 22 }],
    });
  });

  test.each([
    ["a,b", "lists 2"],
    ["a,b,a", "a port 22 is listed twice"],
    ["a,b,c:0", '"c:0" is not'],
    ["a,b,", '"" is not'],
    ["a,b,-oProxyCommand=x", "is not of the form"],
    ["a,b,two words@c", "is not of the form"],
  ])("--ssh %s is refused", (ssh, message) => expect(() => resolveDestinations({ ssh: [ssh] })).toThrow(message));

  test("a stack name cannot leave the stacks folder", () => expect(() => newStackPath("../x")).toThrow("--stack"));

  const settings = (text: string, address?: string) =>
    readChosenSettings({ settings: file(text), "virtual-ip": address, "kubernetes-version": "v1.37.2" });

  test("--kubernetes-version overrides the settings, which override the default", () => {
    const flags = { settings: file("kubernetesVersion: 1.35.4"), "virtual-ip": "192.0.2.10" };
    expect(readChosenSettings(flags).kubernetesVersion).toBe("1.35.4");
    expect(readChosenSettings({ ...flags, "kubernetes-version": "v1.36.3" }).kubernetesVersion).toBe("1.36.3");
  });

  test("without a virtual IP, every node gets a proxy, unless the settings have an endpoint", () => {
    expect(settings("").loadBalancer).toEqual({ nodeLocal: true });
    expect(() => settings("", "192.0.2.10/24")).toThrow('"192.0.2.10/24" is not an IP address');
    expect(settings("controlPlaneEndpoint: api.example.com:6443").loadBalancer).toBeUndefined();
  });

  test.each([
    ["install: { registries: [{ host: r, password: hunter2 }] }", "cluster.install.registries[0].password"],
    ["install: { proxy: { http: 'http://me:hunter2@proxy' } }", "cluster.install.proxy.http"],
    ["backup: { copyTo: { url: 's3://b', secretAccessKey: hunter2 } }", "cluster.backup.copyTo.secretAccessKey"],
    ["podCird: 10.0.0.0/16", "podCird"],
    ["- a", "not a map"],
    ["install: bundle\n---\n", 'install: "bundle" has the wrong type'],
    ["a: [hunter2", "not valid YAML"],
  ])("the settings %s are refused without showing a secret", (text, message) => {
    expect(() => settings(text, "192.0.2.10")).toThrow(message);
    expect(() => settings(text, "192.0.2.10")).not.toThrow("hunter2");
  });

  test("an encrypted key needs a passphrase file if there is no terminal", async () => {
    const identity = file(newSshKey("open sesame").private);
    expect(() => identityCandidate(identity)).toThrow("--passphrase-file");
    expect((await identityCandidate(identity, file("open sesame\r\n")).load()).privateKeyPassphrase).toBe(
      "open sesame",
    );
  });
});

test("known_hosts may be hashed, Ed25519 is preferred, and revoked keys and CAs are not host keys", () => {
  const [ecdsa, good, revoked, ca] = ["ecdsa", "ed25519", "ed25519", "ed25519"].map(
    (type) => newSshKey("", type).public,
  );
  const hashed = file(`[a]:2222 ${ecdsa}\n[a]:2222 ${revoked}\n[a]:2222 ${good} comment\na ${hostKey}\n`);
  execFileSync("ssh-keygen", ["-qHf", hashed], { stdio: "ignore" });
  const files = [hashed, file(`@revoked * ${revoked}\n@cert-authority * ${ca}\n`)];
  expect(knownKeys({ host: "a", port: 2222, user: "" }, files)).toEqual({ keys: [good, ecdsa], revoked: [revoked] });
  expect(knownKeys({ host: "b", port: 2222, user: "", hostKeyAlias: "a" }, files).keys).toEqual([hostKey]);
});

test("a wrong passphrase is not reported as a wrong address", () => {
  const login = { host: "a", port: 22, user: "root", hostKey };
  expect(loginError({ login }, "the passphrase does not decrypt the private key")).toMatch(/; check the passphrase$/);
});

describe("the chosen configuration", () => {
  const keys = [0, 1, 2, 3, 4].map(() => newSshKey().public);
  function chosen(
    change = (_: number) => ({}),
    { workers = [], virtualAddress = "192.0.2.10", install = undefined } = {},
  ) {
    const machine = (i: number) => ({
      ...{ host: `192.0.2.1${i}`, port: 22, user: "admin", hostKey: keys[i], hostname: `Node${i}.example.com` },
      ...{ cpus: 4, memory: 8000 },
      ...{ kernel: "6.1.0-9", system: "debian 12", addresses: [`192.0.2.1${i}/24`], routes: [], hasContainerd: false },
      ...change(i),
    });
    const given = { kubernetesVersion: "1.37.2", loadBalancer: { virtualAddress }, install };
    const config = JSON.parse(
      JSON.stringify(chooseConfig({ controlPlanes: [1, 2, 3].map(machine), workers: workers.map(machine) }, given)),
    );
    expect(problems({ ...config, sshPrivateKey: sshKey })).toEqual([]);
    return config;
  }

  test("uses the host names, unless they are not unique", () => {
    expect(chosen().machines.controlPlanes[0]).toEqual({ name: "node1", address: "192.0.2.11", hostKey: keys[1] });
    expect(chosen(() => ({ hostname: "debian" })).machines.controlPlanes[2].name).toBe("cp-3");
  });

  test("runs workloads on the control-plane nodes only if there are no workers", () => {
    expect([chosen().cluster.schedulable, chosen(undefined, { workers: [4] }).cluster.schedulable]).toEqual([
      true,
      undefined,
    ]);
  });

  test("avoids the name servers and the configured servers", () => {
    const install = { proxy: { https: "http://10.244.0.3:3128" } };
    const { cluster } = chosen(() => ({ nameServers: ["10.100.0.53"] }), { install });
    expect(cluster).toMatchObject({ podCidr: "10.245.0.0/16", serviceCidr: "10.246.0.0/16" });
  });

  test("takes the private address from the virtual IP's subnet", () => {
    const { machines } = chosen((i) => ({
      host: `203.0.113.${i}`,
      addresses: [`203.0.113.${i}/24`, `192.0.2.1${i}/24`],
    }));
    expect(machines.controlPlanes[0]).toMatchObject({ address: "203.0.113.1", privateAddress: "192.0.2.11" });
  });

  test.each([
    [["0.0.0.0/1", "fe80::/64"], "10.244.0.0/16", "10.96.0.0/12"],
    [["10.100.3.0/24"], "10.244.0.0/16", "10.245.0.0/16"],
    [["10.0.0.0/8", "172.24.0.0/16"], "172.25.0.0/16", "172.26.0.0/16"],
  ])("avoids the routes %j of any machine", (routes, podCidr, serviceCidr) => {
    expect(chosen((i) => (i === 3 ? { routes } : {})).cluster).toMatchObject({ podCidr, serviceCidr });
  });

  test("has IPv6 CIDRs if the virtual IP is an IPv6 address", () => {
    const { cluster } = chosen((i) => ({ addresses: [`192.0.2.1${i}/24`, `2001:db8::1${i}/64`] }), {
      virtualAddress: "2001:db8::10",
    });
    expect(cluster.podCidr).toMatch(/^fd.*\/56$/);
  });

  test("selects the LTS version of Docker's containerd, unless the settings choose differently", () => {
    expect(chosen().cluster.install).toEqual({ mode: "packages", containerd: "docker", containerdVersion: "2.3" });
    const version = (install: object) => chosen(undefined, { install }).cluster.install.containerdVersion;
    expect([version({ containerdVersion: "2.2" }), version({ containerd: "distribution" })]).toEqual([
      "2.2",
      undefined,
    ]);
  });

  test("adapts to an old kernel and to an installed containerd", () => {
    const { cluster } = chosen((i) => (i === 2 ? { kernel: "5.4.0-1", hasContainerd: true } : {}));
    expect([cluster.kubeProxy, cluster.install]).toEqual([{ mode: "iptables" }, { mode: "packages" }]);
  });
});

test("a stack file quotes a string that Pulumi would read as a date", () => {
  expect(renderStackConfig({ machines: {}, cluster: { keys: ["2026-12-01"] } }, "")).toContain('- "2026-12-01"');
});
