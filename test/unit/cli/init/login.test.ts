import { userInfo } from "node:os";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { connect } from "../../../../cli/lib/login/connect";
import { resolveDestinations } from "../../../../cli/lib/login/destinations";
import { resolveHost } from "../../../../cli/lib/ssh/config";
import { runCli } from "../../../support/cli";
import { Sandbox } from "../../../support/shell/sandbox";
import { startAgent } from "../../../support/ssh-agent";
import { newSshKey } from "../../../support/ssh-key";
import { Sshd } from "../../../support/sshd";

let machine: Sshd;
let bastion: Sshd;
let home: Sandbox;
const write = (name: string, text: string): void => home.write(`.ssh/${name}`, text, 0o600);

beforeAll(async () => {
  [machine, bastion] = await Promise.all([Sshd.start(), Sshd.start()]);
  machine.forcedCommand = "cat >/dev/null; printf '%s\\n' '== kubeadm-ha' 'system debian 13' end";
});
afterAll(() => Promise.all([machine.stop(), bastion.stop()]));
beforeEach(() => {
  home = new Sandbox({ pulumi: "cat $there/error >&2; exit 255" });
  vi.stubEnv("HOME", home.there);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  write(
    "known_hosts",
    [machine, bastion].map(({ login }) => `[${login.host}]:${login.port} ${login.hostKey}\n`).join(""),
  );
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.mocked(process.stderr.write).mockRestore();
});

test.each([
  ["3.260", "PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions"],
  ["3.280", "this command requires logging in; try running `pulumi login` first"],
])("asks for a login to Pulumi %s before it contacts a machine", async (_, message) => {
  home.write("error", `error: ${message}\n`);
  vi.stubEnv("PATH", `${home.there}/bin:${process.env.PATH}`);
  write("id_ed25519", machine.privateKey);
  const { connections } = bastion;
  const hosts = [machine, bastion].map(({ login }) => `127.0.0.1:${login.port}`);
  const args = [`--ssh=${hosts},localhost:${machine.login.port}`, "--virtual-ip=192.0.2.10", "--stack=no-backend"];
  await expect(runCli("init", ...args)).rejects.toThrow("run 'pulumi login', or 'pulumi login --local'");
  expect(bastion.connections).toBe(connections);
});

describe("~/.ssh/config", () => {
  test("supplies the address, user, port, key and jump host", () => {
    write(
      "config",
      `Host Node_1\n HostName 192.0.2.11\n User admin\n Port 2222\n IdentityFile ~/keys/%r@%h\n HostKeyAlias one
       Host jump\n HostName 192.0.2.1\n User ops\nHost * !jump\n ProxyJump jump:23`,
    );
    const identityFiles = [`${home.there}/keys/admin@192.0.2.11`];
    expect(resolveDestinations({ ssh: ["Node_1,b,c"] })).toMatchObject({
      controlPlanes: [
        { host: "192.0.2.11", user: "admin", port: 2222, identityFiles, hostKeyAlias: "one" },
        { user: "root" },
        {},
      ],
      bastion: { host: "192.0.2.1", user: "ops", port: 23 },
    });
  });

  test("does not override the command line", () => {
    write("config", "User ops\nPort 2222\nProxyJump x,y");
    expect(resolveDestinations({ ssh: ["admin@a:22,b,c"], bastion: "me@j" })).toMatchObject({
      controlPlanes: [{ user: "admin", port: 22 }, { user: "admin", port: 2222 }, {}],
      bastion: { host: "j", user: "me" },
    });
  });

  test("selects the local user name only if it is configured", () => {
    const { username } = userInfo();
    write("config", `Host a\n User first\nHost v\n User ${username}`);
    expect(resolveDestinations({ ssh: ["a,b,c"], workers: ["v,w"] }).workers.map(({ user }) => user)).toEqual([
      username,
      "first",
    ]);
  });

  test.each([
    ["Host a\n ProxyJump j", "j for a, but none for b"],
    ["ProxyJump j,k", "several jump hosts"],
    ["HostName 192.0.2.1", "listed twice"],
    ["Nonsense yes", "Bad configuration option"],
  ])("%j is refused", (text, message) => {
    write("config", text);
    expect(() => resolveDestinations({ ssh: ["a,b,c"] })).toThrow(message);
  });
});

describe("the key", () => {
  const logIn = (jump?: object) =>
    connect({ controlPlanes: [machine.login], workers: [], bastion: jump && { ...bastion.login, ...jump } }, {});

  test("is in the agent, even if a default file works too", async () => {
    write("id_ed25519", machine.privateKey);
    vi.stubEnv("SSH_AUTH_SOCK", await startAgent(machine.privateKey));
    expect(await logIn()).toMatchObject({ key: {}, keyFiles: [] });
    expect((await logIn()).key.privateKey).toBeUndefined();
  });

  test("is the first default file that works, if the agent's keys are rejected or too many", async () => {
    write("id_ed25519", bastion.privateKey);
    write("id_rsa", machine.privateKey);
    for (const count of [1, 8]) {
      vi.stubEnv("SSH_AUTH_SOCK", await startAgent(...Array.from({ length: count }, () => newSshKey().private)));
      const keyFiles = [`${home.there}/.ssh/id_rsa`];
      expect(await logIn()).toMatchObject({ key: { privateKey: machine.privateKey }, keyFiles });
    }
  });

  test("comes from files if only the bastion accepts the agent", async () => {
    write("id_ed25519", bastion.privateKey);
    write("id_rsa", machine.privateKey);
    vi.stubEnv("SSH_AUTH_SOCK", await startAgent(bastion.privateKey));
    const { key, proxy, keyFiles } = await logIn({});
    expect([key.privateKey, proxy?.privateKey]).toEqual([machine.privateKey, bastion.privateKey]);
    expect(keyFiles).toEqual(["id_rsa", "id_ed25519"].map((name) => `${home.there}/.ssh/${name}`));
  });

  test("is in the agent if no file works", async () => {
    write("id_ed25519", newSshKey().private);
    write("id_rsa", "not a key");
    vi.stubEnv("SSH_AUTH_SOCK", await startAgent(machine.privateKey, bastion.privateKey));
    expect((await logIn()).key).toEqual({});
    const { key, proxy, inspected } = await logIn({});
    expect([key, proxy, inspected[0].system]).toEqual([{}, bastion.login, "debian 13"]);
  });

  test("can differ for the bastion, on which no command runs", async () => {
    write("id_ed25519", machine.privateKey);
    write("jump", bastion.privateKey);
    const { key, proxy } = await logIn({ identityFiles: [`${home.there}/.ssh/jump`] });
    expect([key.privateKey, proxy?.privateKey, bastion.commands]).toEqual([machine.privateKey, bastion.privateKey, []]);
  });

  test("is never the file of a hardware token", async () => {
    write("id_ed25519", btoa("openssh-key-v1\0sk-ssh-ed25519@openssh.com"));
    await expect(logIn()).rejects.toThrow(/no usable SSH key.*hardware token.*SSH_AUTH_SOCK is not set/s);
  });

  test("is named if it is rejected", async () => {
    write("id_ecdsa", bastion.privateKey);
    vi.stubEnv("SSH_AUTH_SOCK", await startAgent());
    await expect(logIn()).rejects.toThrow(/Permission denied.*Tried \S+id_ecdsa.*agent has no keys/s);
  });

  test("with a wrong user on the bastion gives one error, which names the bastion", async () => {
    write("id_ed25519", bastion.privateKey);
    await expect(logIn({ user: "nobody" })).rejects.toThrow(
      /:\n- cannot log in to the bastion nobody@.*user name.*\nTried/,
    );
  });
});

describe("the host key", () => {
  const lineOf = (key) => `[127.0.0.1]:${machine.login.port} ${key}\n`;
  function logIn(flags = {}) {
    write("id_ed25519", machine.privateKey);
    const destination = resolveHost({ ...machine.login, name: "127.0.0.1" }, "root");
    return connect({ controlPlanes: [destination], workers: [] }, flags);
  }

  test.each(["User", "Global"])("is not new if %sKnownHostsFile lists a different key", async (scope) => {
    write("config", `${scope}KnownHostsFile "${home.there}/.ssh/own hosts"`);
    write("known_hosts", "");
    write("own hosts", lineOf(newSshKey().public));
    await expect(logIn({ "accept-new-host-keys": true })).rejects.toThrow("Host key verification failed");
  });

  test("may be any of the listed keys, but no other key", async () => {
    const stale = lineOf(newSshKey().public) + lineOf(newSshKey().public);
    write("known_hosts", stale + lineOf(machine.login.hostKey));
    expect(machine.login.hostKey).toContain((await logIn()).inspected[0].hostKey);
    write("known_hosts", stale);
    await expect(logIn({ "accept-new-host-keys": true })).rejects.toThrow("Host key verification failed");
  });
});
