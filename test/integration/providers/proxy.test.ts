import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { Provider, secret, UNKNOWN, type Values } from "../../support/pulumi/provider.js";
import { closedPort, Sshd } from "../../support/sshd.js";

const COMMAND = "command:remote:Command";
let machine: Sshd;
let bastion: Sshd;
let provider: Provider;

beforeAll(async () => {
  machine = await Sshd.start();
  bastion = await Sshd.start();
  provider = await Provider.start("command");
});
afterAll(async () => {
  await provider?.stop();
  await machine?.stop();
  await bastion?.stop();
});
afterEach(() => {
  for (const { commands, forwarded } of [machine, bastion]) {
    commands.length = 0;
    forwarded.length = 0;
  }
  provider.logs.length = 0;
});

/** The arguments of a command on the machine behind the bastion. */
const on = (args: Values, connection: Values = {}, proxy: Values = {}): Values => ({
  connection: secret({ ...machine.connection, ...connection, proxy: { ...bastion.connection, ...proxy } }),
  addPreviousOutputInEnv: false,
  ...args,
});
const retries = () => provider.logs.filter((l) => l.status).map((l) => l.message);

describe("check", () => {
  test("fills in the same defaults for the proxy as for the connection", async () => {
    const inputs = await provider.check(COMMAND, { connection: { host: "h", proxy: { host: "b" } }, create: "true" });
    expect((inputs.connection as { value: Values }).value.proxy).toEqual({
      host: "b",
      user: "root",
      port: 22,
      dialErrorLimit: 10,
      perDialTimeout: 15,
    });
  });

  test("rejects and names an unknown proxy field, including a nested proxy", async () => {
    await expect(provider.check(COMMAND, on({}, {}, { extra: "x" }))).rejects.toThrow(/extra/);
    await expect(provider.check(COMMAND, on({}, {}, { proxy: { host: "h" } }))).rejects.toThrow(/proxy/);
  });

  test("rejects a proxy without a host", async () => {
    const connection = { host: "h", proxy: { user: "root" } };
    await expect(provider.check(COMMAND, { connection, create: "true" })).rejects.toThrow(/host/);
  });

  test("accepts unknown hosts and host keys in a preview, and opens no connection", async () => {
    await provider.create(COMMAND, on({ create: "true" }, { host: UNKNOWN }, { host: UNKNOWN, hostKey: UNKNOWN }), {
      preview: true,
    });
    expect(bastion.connections + machine.connections).toBe(0);
  });
});

describe("update and delete", () => {
  test("a changed proxy reruns the command, like a changed connection", async () => {
    const command = await provider.create(COMMAND, on({ create: "echo ran" }));
    expect(command.state.stdout).toBe("ran");
    expect(await provider.diff(command, on({ create: "echo ran" }))).toEqual({ changes: false, replaces: [] });
    const changed = on({ create: "echo ran" }, {}, { dialErrorLimit: 3 });
    expect(await provider.diff(command, changed)).toEqual({ changes: true, replaces: [] });
    await provider.update(command, changed);
    expect(machine.commands).toEqual(["echo ran", "echo ran"]);
  });

  test("delete connects through the proxy that is stored in the state", async () => {
    await provider.delete(await provider.create(COMMAND, on({ create: "true", delete: "echo gone" })));
    expect(machine.commands).toEqual(["true", "echo gone"]);
    expect(bastion.forwarded).toHaveLength(2);
  });
});

describe("connecting", () => {
  test("runs the command on the machine through the bastion, with one connection to each", async () => {
    const before = [bastion.connections, machine.connections];
    const command = await provider.create(COMMAND, on({ create: "cat", stdin: "input" }));
    expect(command.state.stdout).toBe("input");
    expect([bastion.connections - before[0], machine.connections - before[1]]).toEqual([1, 1]);
    expect(bastion.commands).toEqual([]);
    expect(bastion.forwarded).toEqual([`127.0.0.1:${machine.connection.port}`]);
  });

  test("applies the proxy's dialErrorLimit if the bastion is unreachable", async () => {
    const port = await closedPort();
    await expect(
      provider.create(COMMAND, on({ create: "true" }, { dialErrorLimit: 9 }, { port, dialErrorLimit: 1 })),
    ).rejects.toThrow(`proxy: after 1 failed attempts: dial tcp 127.0.0.1:${port}: connect: connection refused`);
    expect(retries()).toEqual(["Dial proxy 1/1 failed: retrying"]);
  });

  test("applies the connection's dialErrorLimit if the machine is unreachable", async () => {
    const port = await closedPort();
    const refused = on({ create: "true" }, { port, dialErrorLimit: 2 }, { dialErrorLimit: 0 });
    await expect(provider.create(COMMAND, refused)).rejects.toThrow(/proxy: after 2 failed attempts: ssh: rejected: /);
    expect(retries()).toEqual(["Dial from proxy 1/2 failed: retrying", "Dial from proxy 2/2 failed: retrying"]);
  });

  test("retries the machine until the timeout if dialErrorLimit is -1", async () => {
    const refused = on({ create: "true" }, { port: await closedPort(), dialErrorLimit: -1 });
    await expect(provider.create(COMMAND, refused, { timeout: 1 })).rejects.toThrow("context deadline exceeded");
  });

  test("rejects a different host key of the bastion on every attempt, and forwards nothing", async () => {
    const before = bastion.connections;
    const error = provider.create(COMMAND, on({ create: "true" }, {}, { hostKey: machine.connection.hostKey }));
    await expect(error).rejects.toThrow(
      "proxy: after 2 failed attempts: ssh: handshake failed: ssh: host key mismatch",
    );
    expect(bastion.connections - before).toBe(3);
    expect(bastion.forwarded).toEqual([]);
  });

  test("rejects a different host key of the machine, and retries on the same closed stream", async () => {
    const before = machine.connections;
    const error = provider.create(COMMAND, on({ create: "true" }, { hostKey: bastion.connection.hostKey }));
    await expect(error).rejects.toThrow("proxy: after 2 failed attempts: ssh: handshake failed: ");
    expect(retries()).toEqual(["Dial 1/2 failed: retrying", "Dial 2/2 failed: retrying"]);
    expect(machine.connections - before).toBe(1);
    expect(machine.commands).toEqual([]);
  });

  test("fails if the bastion is given the machine's private key, and keeps the key out of the error", async () => {
    const swapped = on({ create: "true" }, {}, { privateKey: machine.privateKey, dialErrorLimit: 0 });
    const error = await provider.create(COMMAND, swapped).catch(String);
    expect(error).toContain("proxy: after 0 failed attempts: ssh: handshake failed: ssh: unable to authenticate");
    expect(error).not.toContain("PRIVATE KEY");
  });
});

describe("differences from Pulumi's provider", () => {
  test("closes both connections when the command finishes", async () => {
    await provider.create(COMMAND, on({ create: "true" }));
    await expect.poll(() => [bastion.live, machine.live], { timeout: 5000 }).toEqual([0, 0]);
  });
});
