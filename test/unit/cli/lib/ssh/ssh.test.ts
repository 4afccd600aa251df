import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { explainFailure } from "../../../../../cli/lib/ssh/errors";
import { onMachine } from "../../../../../cli/lib/ssh/ssh";
import { readCluster } from "../../../../../cli/lib/stack/stack";
import type { SshLogin } from "../../../../../components/remote/ssh-files";
import { Sandbox } from "../../../../support/shell/sandbox";
import { startAgent } from "../../../../support/ssh-agent";
import { closedPort, Sshd } from "../../../../support/sshd";

let sshd: Sshd;
let good: SshLogin;
beforeAll(async () => {
  sshd = await Sshd.start();
  good = { ...sshd.login, privateKey: sshd.privateKey };
});
afterAll(() => sshd.stop());
afterEach(() => {
  vi.unstubAllEnvs();
  sshd.forcedCommand = undefined;
});

async function reason(login: SshLogin, proxy?: SshLogin): Promise<string> {
  return explainFailure((await onMachine({ login, proxy }, { text: "", limit: 30 })).stderr, proxy !== undefined);
}

test("shows a cloud image's request to log in as a different user", async () => {
  const line = 'Please login as the user "ubuntu" rather than the user "root".';
  sshd.forcedCommand = `echo '${line}'; echo; exit 142`;
  expect(await reason(good)).toContain(line);
});

test("names the bastion only if the login to the bastion failed", async () => {
  const [wrongUser, down] = [
    { ...good, user: "nobody" },
    { ...good, port: await closedPort() },
  ];
  expect(await reason(good, wrongUser)).toMatch(/bastion nobody@127.0.0.1 .*Permission denied/);
  expect(await reason(good, down)).toMatch(/bastion root@127.0.0.1 .*Connection refused/);
  expect(await reason(wrongUser, good)).toMatch(/^nobody@127.0.0.1: Permission denied/);
  expect(await reason(down, good)).not.toContain("log in to the bastion");
});

test("a command on a stack without a key needs the agent, and logs in with it", async () => {
  const cluster = { name: "prod", machines: [{ ssh: { login: sshd.login } }] };
  const resources = [
    { urn: "urn:pulumi:prod::site::kubeadm-ha:index:Inventory::prod-inventory", outputs: { cluster } },
  ];
  const { there } = new Sandbox({ pulumi: `echo '${JSON.stringify({ deployment: { resources } })}'` });
  vi.stubEnv("PATH", `${there}/bin:${process.env.PATH}`);
  await expect(readCluster({})).rejects.toThrow("SSH_AUTH_SOCK is not set");
  vi.stubEnv("SSH_AUTH_SOCK", await startAgent(sshd.privateKey));
  const [{ ssh }] = (await readCluster({})).machines;
  expect(await onMachine(ssh, { text: "echo ran", limit: 30 })).toEqual({ status: 0, stdout: "ran\n", stderr: "" });
});
