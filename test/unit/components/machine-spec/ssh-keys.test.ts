import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { KubeadmHosts, type MachineArgs } from "../../../../components";
import { sshFiles } from "../../../../components/remote/ssh-files";
import { sshKeyProblems } from "../../../../components/util/private-key";
import { parsed } from "../../../../stacks/program/config";
import { hostKey, otherHostKey, sshKey, staticConfig } from "../../../support/fixtures";
import { root } from "../../../support/place";
import { only, problems } from "../../../support/problems";
import { recordGraph } from "../../../support/pulumi/graph";
import { Sandbox } from "../../../support/shell/sandbox";

const { privateKey: rsa, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const pem = (type: "pkcs1" | "pkcs8", cipher = {}) => rsa.export({ type, format: "pem", ...cipher }).toString();
const cipher = { cipher: "aes-256-cbc", passphrase: "s3cret" };
const legacy = pem("pkcs1", cipher);

/** A fake key in OpenSSH format. Only the fields that can be read without the passphrase are valid. */
function openssh(encryption: string, end = "-----END OPENSSH PRIVATE KEY-----\n"): string {
  const field = (text: string) => Buffer.from([0, 0, 0, text.length, ...Buffer.from(text)]);
  const fields = [
    field(encryption),
    field("kdf"),
    field("salt"),
    Buffer.from([0, 0, 0, 1]),
    field("public"),
    field("private"),
  ];
  const body = Buffer.concat([Buffer.from("openssh-key-v1\0"), ...fields]).toString("base64");
  return `-----BEGIN OPENSSH PRIVATE KEY-----\n${body}\n${end}`;
}

describe("a private key", () => {
  const found = (key: string, hasPassphrase = false) => sshKeyProblems(key, hasPassphrase, "key", "passphrase");

  test.each([sshKey, pem("pkcs1"), pem("pkcs8"), openssh("none"), pem("pkcs1").replaceAll("\n", "\r\n")])(
    "is accepted in every format that SSH reads (format %#)",
    (key) => expect(found(key)).toEqual([]),
  );

  test("is normalized for ssh(1) and the provider if it has CRLF, a byte order mark or extra whitespace", async () => {
    const sandbox = new Sandbox({});
    const path = join(sandbox.there, "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", path]);
    const key = readFileSync(path, "utf8");
    const saved = [
      key.trim(),
      key.replaceAll("\n", "\r\n"),
      `\uFEFF${key}`,
      `  ${key.replaceAll("\n", "\n  ")}`,
      `\n${key}`,
    ];
    const login = { host: "10.0.0.8", port: 22, user: "root", hostKey };
    for (const sshPrivateKey of saved) {
      expect(found(sshPrivateKey), JSON.stringify(sshPrivateKey)).toEqual([]);
      expect(sshFiles({ ...login, privateKey: sshPrivateKey })["machine.key"]).toBe(key);
    }
    const graph = await recordGraph({ config: { ...staticConfig, sshPrivateKey: saved[1] }, stack: "prod" });
    const keys = graph.flatMap(
      ({ clear }) => (clear.connection as { privateKey: string } | undefined)?.privateKey ?? [],
    );
    expect(new Set(keys)).toEqual(new Set([key]));
  });

  const invalid: [problem: string, key: string][] = [
    ["is a file path", "~/.ssh/id_ed25519"],
    ["is a file path", "/home/me/.ssh/id_rsa\n"],
    ["is a public key", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGv0 me@example.com"],
    ["is a public key", publicKey.export({ type: "spki", format: "pem" }).toString()],
    ["contains the literal characters \\n", openssh("none").replaceAll("\n", "\\n")],
    ["has no line break", openssh("none").replaceAll("\n", " ")],
    ["is truncated", openssh("none", "")],
    ["is corrupt", openssh("none").replace(/..\n-----END/, "\n-----END")],
    ["is corrupt", sshKey.replace(/\n.{8}/, "\n")],
    ["has extra characters", `"${openssh("none")}"`],
    ["is not a private key", "s3cret"],
    ["is not a private key", ""],
    ["puttygen FILE -O private-openssh", "PuTTY-User-Key-File-3: ssh-rsa\n"],
  ];
  test.each(invalid)("is rejected with %j, and the message does not quote the key (case %#)", (problem, key) => {
    const all = found(key);
    expect(all).toEqual([{ path: "key", message: expect.stringContaining(problem) }]);
    expect(all[0].message).toMatch(/; expected: .*private key file/);
    for (const part of key.match(/[\w+/]{12,}|s3cret|id_\w+/g) ?? []) expect(all[0].message).not.toContain(part);
  });

  test("needs a passphrase only if it is encrypted, and cannot be an encrypted PKCS#8 key", () => {
    const message = expect.stringContaining("is encrypted; set passphrase");
    for (const key of [openssh("aes256-ctr"), legacy]) {
      expect(found(key)).toEqual([{ path: "key", message }]);
      expect(found(key, true)).toEqual([]);
    }
    expect(found(sshKey, true)).toEqual([
      { path: "passphrase", message: expect.stringMatching(/not encrypted; remove/) },
    ]);
    expect(found(pem("pkcs8", cipher), true)).toEqual([
      { path: "key", message: expect.stringMatching(/encrypted PKCS#8 .*'ssh-keygen -p -f FILE'/) },
    ]);
  });
});

test("reports an invalid key or passphrase in the stack configuration under its configuration key", () => {
  const keys = (fields: object) => ({ ...staticConfig, ...fields });
  expect(only(keys({ sshPrivateKey: "~/.ssh/id_ed25519" }))).toMatch(/^sshPrivateKey: is a file path; expected/);
  expect(only(keys({ sshPrivateKey: legacy }))).toMatch(
    /^sshPrivateKey: is encrypted; set sshPrivateKeyPassphrase, or/,
  );
  expect(problems(keys({ sshPrivateKey: legacy, sshPrivateKeyPassphrase: "s3cret" }))).toEqual([]);
  expect(only(keys({ sshProxyPrivateKeyPassphrase: "s3cret" }))).toMatch(
    /^sshProxyPrivateKeyPassphrase: is set, but sshProxyPrivateKey is not/,
  );
});

test("does not parse a passphrase that starts with { as JSON", () => {
  expect(parsed([["sshPrivateKeyPassphrase", "{s3cret"]])).toEqual([{ sshPrivateKeyPassphrase: "{s3cret" }, []]);
});

test("reports an invalid key that machines share only once, and skips keys that are Outputs", () => {
  const hosts = (ssh: Partial<MachineArgs["ssh"]> & { privateKey: pulumi.Input<string> }) => () => {
    const machine = (host: number) => ({
      name: `host-${host}`,
      address: `10.0.0.${host}`,
      ssh: {
        hostKey,
        ...ssh,
        proxy: { host: "10.0.0.1", hostKey, privateKey: "id.key" },
      },
    });
    const args = { kubernetesVersion: "1.36.3", install: { mode: "preinstalled" } as const };
    new KubeadmHosts("lab", { ...args, workers: [machine(8), machine(9)] });
  };
  expect(hosts({ privateKey: pulumi.secret("id.key") })).toThrow(
    /^KubeadmHosts "lab" has 1 problem;.*\n {2}workers\[0\]\.ssh\.proxy\.privateKey: is a file path; /,
  );
  expect(hosts({ privateKey: legacy })).toThrow(
    "\n  workers[0].ssh.privateKey: is encrypted; set workers[0].ssh.privateKeyPassphrase",
  );
  // The one problem is the bastion's invalid key. A passphrase that is an Output or undefined adds no second problem.
  expect(hosts({ privateKey: legacy, privateKeyPassphrase: pulumi.secret("x") })).toThrow("has 1 problem;");
  expect(hosts({ privateKey: sshKey, privateKeyPassphrase: undefined })).toThrow("has 1 problem;");
  expect(hosts({ privateKey: sshKey, privateKeyPassphrase: "x" })).toThrow(
    "\n  workers[0].ssh.privateKeyPassphrase: the key is not encrypted",
  );
  expect(hosts({ privateKey: sshKey, hostKey: `${sshKey}` })).toThrow(
    '\n  workers[0].ssh.hostKey: "<a private key>" is not an SSH host public key',
  );
});

test("passes each passphrase with its key to every connection, as a secret", async () => {
  const proxy = { host: "bastion.example.com", hostKey: otherHostKey };
  const config = {
    ...staticConfig,
    machines: { ...staticConfig.machines, ssh: { user: "admin", proxy } },
    sshPrivateKey: legacy,
    sshPrivateKeyPassphrase: "s3cret",
    sshProxyPrivateKey: sshKey,
  };
  const graph = await recordGraph({ config, stack: "prod" });
  const steps = graph.filter((r) => r.type === "command:remote:Command");
  expect(steps.length).toBeGreaterThan(0);
  for (const { clear } of steps) {
    const connection = clear.connection as Record<string, Record<string, unknown>>;
    expect([connection.privateKey, connection.privateKeyPassword]).toEqual([legacy, "s3cret"]);
    expect([connection.proxy.privateKey, connection.proxy.privateKeyPassword]).toEqual([sshKey, undefined]);
  }
  const admission = graph.find((r) => r.name === "prod-admission-admit");
  expect(`${admission?.clear.stdin}`).toContain('cat >"$dir"/input/cp-1/machine.passphrase');
  expect(JSON.stringify(graph.map(({ inputs }) => inputs))).not.toContain("s3cret");
});

describe("key decryption before ssh(1) runs", () => {
  const login = { host: "10.0.0.8", port: 22, user: "root", hostKey, privateKey: "KEY" };
  const open = (keygen: string, before = "") => {
    const sandbox = new Sandbox({ ssh: "ls . | xargs", "ssh-keygen": keygen });
    const files = sshFiles({ ...login, privateKeyPassphrase: "s3 $cret" }, { ...login, privateKey: "OTHER" });
    for (const [name, text] of Object.entries(files)) sandbox.write(`step/${name}`, `${text}\n`);
    const script = `cd ${sandbox.there}/step && . "$0" && ${before}ssh_limited 9 machine true`;
    return sandbox.run(["-c", script, join(root, "components/remote/ssh.sh")], { timeout: 20_000 });
  };

  test("decrypts a key with its passphrase file, without passing the passphrase as an argument", () => {
    const { stdout, status, read } = open(
      'printf "%s|" "$@" >$there/arguments; "$SSH_ASKPASS" "Enter old passphrase: " >$there/passphrase',
    );
    expect([status, stdout]).toEqual([0, "known_hosts machine.key proxy.key ssh_config\n"]);
    expect([read("arguments"), read("passphrase")]).toEqual(["-q|-p|-N||-f|machine.key|", "s3 $cret\n"]);
  });

  test("writes an error to ssh.log if the temporary directory does not allow executables", () => {
    const { status, read } = open("exit 1", "chmod() { :; }; ");
    expect(status).toBe(255);
    expect(read("step/ssh.log")).toMatch(/^cannot run the passphrase helper in \S+; set TMPDIR/);
  });

  test("writes the error of ssh-keygen to ssh.log if the passphrase is wrong", () => {
    const { stdout, status, read } = open("echo noise; echo 'incorrect passphrase' >&2; exit 1");
    expect([status, stdout]).toEqual([255, ""]);
    expect(read("step/ssh.log")).toMatch(/^the passphrase does not decrypt .*: incorrect passphrase\n$/);
  });
});
