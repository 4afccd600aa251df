import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { fingerprint, kubernetes, labEnvironment, root } from "../support/place";
import { type Ended, output, run } from "../support/process";
import { newSshKey } from "../support/ssh-key";

// Checks that no value that is encrypted in the stack configuration appears anywhere in plain text. Uses the real
// Pulumi and unreachable machines.
describe("secrets in the stack configuration", () => {
  const stack = `test-secrets-${fingerprint(root)}`;
  const file = join(root, "stacks", `Pulumi.${stack}.yaml`);
  const directory = mkdtempSync(join(tmpdir(), "kubeadm-ha-secrets-"));
  const ssh = newSshKey();
  let env: NodeJS.ProcessEnv;

  /** The secret values, by configuration path. */
  const secrets: Record<string, string> = {
    "cluster.patches[1].patch": "metadata:\n  annotations:\n    x: hidden-patch\n",
    "cluster.apiServer.extraArgs.token-auth-file": "/etc/hidden-flag",
    "cluster.apiServer.extraEnvs.TOKEN": "hidden-variable",
    "cluster.apiServer.extraVolumes[0].hostPath": "/etc/hidden-volume",
    "cluster.etcd.extraArgs.log-outputs": "/var/log/hidden-etcd",
    "cluster.security.audit.policy":
      "# hidden-policy\napiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n  - level: Metadata\n",
    "cluster.security.oidc.clientId": "hidden-client",
    "cluster.security.oidc.requiredClaims.group": "hidden-claim",
    'cluster.install.registryMirrors["ghcr.io"]': "https://hidden-mirror.example.com",
    "cluster.install.registries[0].host": "hidden-registry.example.com",
    "cluster.install.registries[0].password": "hidden-password",
    "cluster.install.proxy.http": "http://hidden-proxy.example.com:3128",
    "cluster.kubelet.imageServiceEndpoint": "unix:///hidden-kubelet.sock",
    "cluster.generation": "hidden-generation",
    "machines.controlPlanes[1].zone": "hidden-zone",
    "machines.controlPlanes[1].labels.disk": "hidden-label",
    "machines.loadBalancers[0].privateAddress": "hidden-balancer.example.com",
  };
  const machine = (name: string, last: number) => ({
    name,
    // Nothing listens on this address and port, so connections fail immediately.
    address: `127.0.0.${last}`,
    privateAddress: `10.0.0.${last}`,
    hostKey: ssh.public,
  });
  const patch = "metadata:\n  annotations:\n    y: shown-patch\n";
  const config = {
    machines: {
      source: "static",
      ssh: { port: 1 },
      controlPlanes: [machine("cp-1", 11), machine("cp-2", 12), machine("cp-3", 13)],
      loadBalancers: [machine("lb-1", 10)],
    },
    cluster: {
      kubernetesVersion: kubernetes,
      protect: false,
      install: {
        mode: "packages",
        registryMirrors: { "ghcr.io": "" },
        registries: [{ username: "robot" }],
        proxy: {},
      },
      patches: [{ target: "kube-apiserver", patch }, { target: "kube-scheduler" }],
      apiServer: { extraVolumes: [{ name: "extra", mountPath: "/extra" }] },
      security: { oidc: { issuerUrl: "https://id.example.com" } },
    },
  };

  const pulumi = (...args: string[]): Promise<Ended> =>
    run(["pulumi", ...args, "--stack", stack, "--non-interactive"], { cwd: root, env, deadline: 600 });
  const mustRun = async (...args: string[]) => {
    const { status, output: printed } = await pulumi(...args);
    expect(status, printed).toBe(0);
    return printed;
  };
  const set = (key: string, input: string) =>
    output(["pulumi", "config", "set", "--stack", stack, "--secret", "--path", key], { cwd: root, env, input });
  const expectHidden = (text: string) => {
    expect(text.match(/.{0,40}hidden-\w+.{0,20}/g) ?? []).toEqual([]);
    expect(text).not.toContain("PRIVATE KEY");
    expect(text).not.toContain(Buffer.from("robot:hidden-password").toString("base64"));
  };

  beforeAll(async () => {
    const { PULUMI_CONFIG_PASSPHRASE_FILE: _, PULUMI_STACK: __, ...lab } = await labEnvironment(stack);
    env = { ...lab, PULUMI_BACKEND_URL: `file://${directory}`, PULUMI_CONFIG_PASSPHRASE: "for the test" };
    const keys = Object.entries(config).map(([key, value]) => [`kubeadm-ha:${key}`, value]);
    writeFileSync(file, stringify({ config: Object.fromEntries(keys) }));
    await output(["pulumi", "stack", "init", stack, "--non-interactive"], { cwd: root, env });
    await set("sshPrivateKey", ssh.private);
    for (const [key, value] of Object.entries(secrets)) await set(key, value);
  });
  afterAll(() => {
    for (const each of [directory, file]) rmSync(each, { recursive: true, force: true });
  });

  test("are masked in previews, while other values stay visible", async () => {
    const printed = await mustRun("preview", "--diff");
    expectHidden(printed);
    expect(printed).toContain("shown-patch");
    expect(printed).toContain("[secret]");
    expectHidden(await mustRun("preview", "--json"));
  });

  test("are encrypted in the state, and do not appear in the output of a failed update", async () => {
    const { status, output: printed } = await pulumi("up", "--yes", "--skip-preview");
    expect(status).not.toBe(0);
    expectHidden(printed);
    const state = await mustRun("stack", "export");
    expect(state).toContain("shown-patch");
    expectHidden(state);
    const clear = await mustRun("stack", "export", "--show-secrets");
    for (const text of ["hidden-patch", "hidden-proxy", "hidden-generation"]) expect(clear).toContain(text);
  });

  test("are masked in validation errors, and are rejected as machine names", async () => {
    await set("cluster.dnsDomain", "hidden-domain_");
    await set("machines.controlPlanes[2].name", "hidden-name");
    const { status, output: printed } = await pulumi("preview");
    expect(status).not.toBe(0);
    expectHidden(printed);
    expect(printed).toContain('cluster.dnsDomain: "[secret]" is not a DNS domain');
    expect(printed).toContain("machines.controlPlanes[2].name: cannot be a secret");
    for (const key of ["cluster.dnsDomain", "machines.controlPlanes[2].name"])
      await mustRun("config", "rm", "--path", key);
    await mustRun("config", "set", "--path", "machines.controlPlanes[2].name", "cp-3");
  });

  test("are masked with --config-file, which also masks addresses but not names", async () => {
    const elsewhere = join(directory, "config.yaml");
    renameSync(file, elsewhere);
    const printed = await mustRun("preview", "--diff", `--config-file=${elsewhere}`);
    expectHidden(printed);
    // The Pulumi program cannot find a file passed with --config-file, so it cannot check which values are encrypted.
    // It therefore masks the addresses too.
    expect(printed).toMatch(/address: \[secret\]\n *[+~]? *name *: "cp-3"/);
  });
});
