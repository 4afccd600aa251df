import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { KubeadmHosts } from "../../../../components";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { sshFiles } from "../../../../components/remote/ssh-files";
import { prefixPaths } from "../../../../components/util/shell-words";
import { hostKey, staticConfig } from "../../../support/fixtures";
import { only } from "../../../support/problems";
import { type Ended, run } from "../../../support/process";
import { recordGraph } from "../../../support/pulumi/graph";
import { sleepClock } from "../../../support/shell/sandbox";
import { startAgent } from "../../../support/ssh-agent";
import { closedPort, Sshd } from "../../../support/sshd";

let machine: Sshd;
let bastion: Sshd;
beforeAll(async () => {
  [machine, bastion] = await Promise.all([Sshd.start(), Sshd.start()]);
});
afterAll(() => Promise.all([machine.stop(), bastion.stop()]));
afterEach(() => vi.unstubAllEnvs());

describe("without a private key", () => {
  const { sshPrivateKey, ...keyless } = staticConfig;

  test("the stack program stores neither a key nor the agent's socket", async () => {
    const socket = await startAgent(machine.privateKey);
    vi.stubEnv("SSH_AUTH_SOCK", socket);
    const machines = { ...keyless.machines, ssh: { proxy: { host: "bastion.example.com", hostKey } } };
    const inputs = (await recordGraph({ config: { ...keyless, machines } })).map(({ clear }) => clear);
    const connections = JSON.stringify(inputs.map(({ connection }) => connection));
    expect(connections).toContain("bastion.example.com");
    expect(connections).not.toMatch(/privateKey|agentSocketPath/);
    const all = JSON.stringify(inputs);
    const searched = ["IdentityAgent SSH_AUTH_SOCK", socket, "machine.key", "proxy.key"];
    expect(searched.filter((text) => all.includes(text))).toEqual([searched[0]]);
  });

  test("validation reports a missing or empty agent, and a passphrase", async () => {
    expect(only(keyless)).toMatch(/^sshPrivateKey: .*SSH_AUTH_SOCK is not set/);
    vi.stubEnv("SSH_AUTH_SOCK", await startAgent());
    expect(only(keyless)).toMatch(/^sshPrivateKey: .*agent has no keys/);
    const workers = [{ name: "w", address: "192.0.2.1", ssh: { hostKey, privateKeyPassphrase: "x" } }];
    expect(
      () => new KubeadmHosts("hosts", { kubernetesVersion: "1.37.2", install: { mode: "preinstalled" }, workers }),
    ).toThrow(/ssh\.privateKey: .*agent has no keys.*\n.*ssh\.privateKeyPassphrase: is set/);
  });
});

function runScript(script: string, input: Record<string, string>, socket: string, ...args: string[]): Promise<Ended> {
  return run(["bash", "-s", "--", ...args], {
    input: renderStep({ script, sources: shellSources(script), input, deadline: 30 }),
    // The fake ps hides the Pulumi operations of other tests.
    env: { ...process.env, ...sleepClock, "BASH_FUNC_ps%%": "() { :; }", SSH_AUTH_SOCK: socket },
  });
}

test("runOnAny logs in with the agent, and fails at once without an agent", async () => {
  const files = prefixPaths("cp-1", { ...sshFiles(machine.login, bastion.login), command: "cat" });
  const input = { ...files, machines: "cp-1", limit: "30", "command.step": "ran" };
  const runWith = (socket: string) => runScript("remote/run-on-any.sh", input, socket);
  expect(await runWith(await startAgent(machine.privateKey, bastion.privateKey))).toMatchObject({
    status: 0,
    output: "ran\n",
  });
  expect(await runWith("")).toMatchObject({ status: 1, output: expect.stringContaining("no SSH agent") });
  for (const { privateKey } of [machine, bastion])
    expect(await runWith(await startAgent(privateKey))).toMatchObject({
      status: 1,
      output: expect.stringMatching(/login to cp-1 was refused.*ssh-add/s),
    });
});

describe("a stored delete command", () => {
  function remove(socket: string, login = machine.login, command = "cat"): Promise<Ended> {
    const input = { ...sshFiles(login, bastion.login), step: "removed", listed: "key" };
    return runScript("remote/run-on-delete.sh", input, socket, "w-1", "reset it", command, "insist");
  }

  test("uses the current agent, and keeps the output and the exit status", async () => {
    const socket = await startAgent(machine.privateKey, bastion.privateKey);
    expect(await remove(socket, machine.login, "cat; exit 3")).toMatchObject({ status: 3, stdout: "removed\n" });
  });

  test.each([
    ["is missing", async () => "", "no SSH agent"],
    ["is empty", () => startAgent(), "has no keys"],
    ["lacks the machine's key", () => startAgent(bastion.privateKey), "login was refused"],
    ["lacks the bastion's key", () => startAgent(machine.privateKey), "login was refused"],
  ])("fails instead of skipping the machine if the agent %s", async (_, agent, message) => {
    expect(await remove(await agent())).toMatchObject({ status: 1, output: expect.stringContaining(message) });
  });

  test("fails instead of skipping the machine if its stored key is rejected", async () => {
    const login = { ...machine.login, privateKey: bastion.privateKey };
    const input = { ...sshFiles(login), step: "removed", listed: "key" };
    const before = machine.connections;
    const ended = await runScript("remote/run-on-delete.sh", input, "", "w-1", "reset it", "cat");
    expect(ended).toMatchObject({ status: 1, output: expect.stringMatching(/login was refused.*authorized_keys/s) });
    expect(machine.connections - before).toBe(1);
  });

  test("skips an unreachable machine", async () => {
    const ended = await remove(await startAgent(bastion.privateKey), { ...machine.login, port: await closedPort() });
    expect(ended).toMatchObject({ status: 0, output: expect.stringContaining("could not clean up w-1") });
  });
});
