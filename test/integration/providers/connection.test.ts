import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { isSecret, Provider, secret, UNKNOWN, type Values } from "../../support/pulumi/provider.js";
import { startAgent } from "../../support/ssh-agent.js";
import { newSshKey } from "../../support/ssh-key.js";
import { closedPort, Sshd } from "../../support/sshd.js";

const COMMAND = "command:remote:Command";
let sshd: Sshd;
let provider: Provider;

beforeAll(async () => {
  sshd = await Sshd.start();
  provider = await Provider.start("command");
});
afterAll(async () => {
  await provider?.stop();
  await sshd?.stop();
});
afterEach(() => {
  sshd.commands.length = 0;
  provider.logs.length = 0;
});

/** The arguments of a command that runs on the test's SSH server. */
const on = (args: Values, connection: Values = {}): Values => ({
  connection: secret({ ...sshd.connection, ...connection }),
  addPreviousOutputInEnv: false,
  ...args,
});

describe("check", () => {
  test("fills in the defaults and marks the connection as secret", async () => {
    const inputs = await provider.check(COMMAND, { connection: { host: "h" }, create: "true" });
    expect(inputs.create).toBe("true");
    expect(isSecret(inputs.connection)).toBe(true);
    expect((inputs.connection as Values).value).toMatchObject({
      user: "root",
      port: 22,
      dialErrorLimit: 10,
      perDialTimeout: 15,
    });
  });

  test("marks the credentials inside the secret connection too, in the inputs and in the state", async () => {
    const credentials = { password: "a", privateKey: "b", privateKeyPassword: "c" };
    const marked = { password: secret("a"), privateKey: secret("b"), privateKeyPassword: secret("c") };
    const connection = secret({ host: "h", ...credentials, proxy: { host: "p", ...credentials } });
    const { inputs, state } = await provider.create(COMMAND, { connection });
    for (const each of [inputs, state]) expect(each.connection).toMatchObject(secret({ ...marked, proxy: marked }));
  });

  test("rejects and names an unknown connection field", async () => {
    await expect(provider.check(COMMAND, on({ create: "true" }, { extra: "x" }))).rejects.toThrow(/extra/);
  });

  test("rejects a connection without a host", async () => {
    await expect(provider.check(COMMAND, { connection: { user: "root" } })).rejects.toThrow(/host/);
  });
});

describe("connecting", () => {
  test("fails after dialErrorLimit retries, with a backoff that starts at 100 ms and grows by 50%", async () => {
    const refused = { port: await closedPort(), dialErrorLimit: 3 };
    const start = Date.now();
    await expect(provider.create(COMMAND, on({ create: "true" }, refused))).rejects.toThrow(
      new RegExp(`after 3 failed attempts: dial tcp 127.0.0.1:${refused.port}: connect: connection refused`),
    );
    expect(Date.now() - start).toBeGreaterThanOrEqual(100 + 150 + 225);
    expect(Date.now() - start).toBeLessThan(10_000);
    expect(provider.logs.filter((l) => l.status).map((l) => l.message)).toEqual([
      "Dial 1/3 failed: retrying",
      "Dial 2/3 failed: retrying",
      "Dial 3/3 failed: retrying",
    ]);
  });

  test("retries until the timeout if dialErrorLimit is -1", async () => {
    const refused = { port: await closedPort(), dialErrorLimit: -1 };
    await expect(provider.create(COMMAND, on({ create: "true" }, refused), { timeout: 1 })).rejects.toThrow(
      "context deadline exceeded",
    );
  });

  test("rejects a different host key on every attempt", async () => {
    const other = await Sshd.start();
    const connections = sshd.connections;
    const error = provider.create(COMMAND, on({ create: "true" }, { hostKey: other.connection.hostKey }));
    await expect(error).rejects.toThrow("after 2 failed attempts: ssh: handshake failed: ssh: host key mismatch");
    expect(sshd.connections - connections).toBe(3);
    expect(sshd.commands).toEqual([]);
    await other.stop();
  });

  test("offers only the pinned host key's algorithm, so Ed25519 and ECDSA connect and RSA does not", async () => {
    const server = await Sshd.start("ecdsa");
    const { ecdsa } = server.otherHostKeys;
    // Unlike OpenSSH, the ssh2 test server would accept the ssh-rsa algorithm for any RSA host key. The server
    // therefore has no RSA key, and the test reads the client's algorithms from the handshake error.
    const rsa = newSshKey("", "rsa");
    const pinned = (hostKey: unknown) =>
      provider.create(COMMAND, on({ create: "true" }, { ...server.connection, hostKey, dialErrorLimit: 1 }));
    try {
      await pinned(server.connection.hostKey);
      await pinned(ecdsa.public);
      await expect(pinned(rsa.public)).rejects.toThrow(/no common algorithm for host key.*\[ssh-rsa\]/);
      expect(server.commands).toHaveLength(2);
    } finally {
      await server.stop();
    }
  });

  test("retries failed authentication like any other failure, and keeps the key out of the error", async () => {
    const other = await Sshd.start();
    const error = await provider
      .create(COMMAND, on({ create: "true" }, { privateKey: other.privateKey, dialErrorLimit: 1 }))
      .catch(String);
    expect(error).toContain("after 1 failed attempts: ssh: handshake failed: ssh: unable to authenticate");
    expect(error).not.toContain("PRIVATE KEY");
    await other.stop();
  });

  test("offers the agent's keys to the machine and the proxy, but not after a rejected private key", async () => {
    const privateKey = newSshKey().private;
    const socket = await startAgent(privateKey, sshd.privateKey);
    const withAgent = await Provider.start("command", { SSH_AUTH_SOCK: socket });
    onTestFinished(() => withAgent.stop());
    const connection = { ...sshd.login, proxy: { ...sshd.login } };
    const { state } = await withAgent.create(COMMAND, on({ create: "true", connection }));
    expect(sshd.commands).toEqual(["true"]);
    expect(JSON.stringify(state)).not.toContain(socket);
    await expect(withAgent.create(COMMAND, on({ create: "true" }, { privateKey }))).rejects.toThrow(
      "unable to authenticate",
    );
  });

  test("fails if SSH_AUTH_SOCK points to a missing agent, even when a key is given", async () => {
    const withAgent = await Provider.start("command", { SSH_AUTH_SOCK: "/nonexistent/agent" });
    await expect(withAgent.create(COMMAND, on({ create: "true" }))).rejects.toThrow("dial unix /nonexistent/agent");
    await withAgent.stop();
  });
});

describe("preview", () => {
  test("opens no connection, and returns unknown outputs for a create", async () => {
    const connections = sshd.connections;
    const planned = await provider.create(COMMAND, on({ create: "echo ran" }), { preview: true });
    expect(planned.state).toMatchObject({ create: "echo ran", stdout: UNKNOWN, stderr: UNKNOWN });
    expect(sshd.connections).toBe(connections);
  });

  test("accepts an unknown value for any input", async () => {
    const args = { create: UNKNOWN, stdin: secret(UNKNOWN), triggers: [UNKNOWN], environment: UNKNOWN };
    await provider.create(COMMAND, { ...args, connection: UNKNOWN }, { preview: true });
    await provider.create(COMMAND, on(args, { host: UNKNOWN, privateKey: UNKNOWN }), { preview: true });
    const command = await provider.create(COMMAND, on({ create: "true", triggers: [1] }));
    expect(await provider.diff(command, on(args))).toMatchObject({ changes: true });
    const planned = await provider.update(command, on({ create: UNKNOWN, triggers: [1] }), { preview: true });
    expect(planned.state.stdout).toBe(UNKNOWN);
    expect(sshd.commands).toEqual(["true"]);
  });
});

describe("differences from Pulumi's provider", () => {
  test("reports an invalid connection without making Pulumi print the private key", async () => {
    const failure = await provider.check(COMMAND, on({ create: "true" }, { extra: "x" })).catch(String);
    expect(failure).toContain("has a problem: connection: ");
    expect(failure).not.toContain("PRIVATE KEY");
  });

  test.each([
    ["agentSocketPath", { agentSocketPath: "x" }],
    ["proxy.agentSocketPath", { proxy: { host: "h", agentSocketPath: "x" } }],
  ])("rejects connection.%s as unsupported", async (field, connection) => {
    await expect(provider.check(COMMAND, on({}, connection))).rejects.toThrow(`does not support connection.${field}`);
  });

  test("rejects other resources, functions and imports, and names the unsupported feature", async () => {
    await expect(provider.check("command:remote:CopyToRemote", {})).rejects.toThrow(
      "does not support command:remote:CopyToRemote",
    );
    await expect(provider.invoke("command:local:run", {})).rejects.toThrow("does not support command:local:run");
    await expect(provider.read(COMMAND, "id")).rejects.toThrow("does not support import of command:remote:Command");
  });
});
