import { rmSync } from "node:fs";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { targetOfStack } from "../../../../../cli/lib/check/target";
import * as ssh from "../../../../../cli/lib/ssh/ssh";
import { readCluster } from "../../../../../cli/lib/stack/stack";
import { secretSignature } from "../../../../../components/util/secret-signature";
import { runCli } from "../../../../support/cli";
import { readFixture } from "../../../../support/releases/releases";
import { Sandbox } from "../../../../support/shell/sandbox";

afterEach(() => vi.unstubAllEnvs());

/** Selects a stack of a user's own program, which has these resources. */
function selectStack(resources?: object[]): void {
  const sandbox = new Sandbox({
    pulumi: 'case "$*" in "stack export"*) cat $there/state.json ;; config*) echo {} ;; stack*) echo prod ;; esac',
  });
  onTestFinished(() => rmSync(sandbox.there, { recursive: true }));
  sandbox.write("state.json", JSON.stringify({ deployment: { resources } }));
  vi.stubEnv("PATH", `${sandbox.there}/bin:${process.env.PATH}`);
}

const resource = (type: string, name: string, outputs?: object) => ({
  type: `kubeadm-ha:index:${type}`,
  urn: `urn:pulumi:prod::project::kubeadm-ha:index:${type}::${name}`,
  outputs,
});
const unfinished = [resource("KubeadmCluster", "green"), resource("Inventory", "green-inventory")];

describe.each(["check", "status", "reboot", "backup", "certs"])("%s", (command) => {
  test.each([
    ["is new", undefined, /no cluster yet; 'pulumi up' creates it/],
    ["has only other resources", [{ type: "pulumi:pulumi:Stack", urn: "" }], /no cluster yet; 'pulumi up' creates it/],
    ["has only individual components", [resource("ExternalEtcd", "etcd")], /no KubeadmCluster.*individual components/],
    ["is partly created", unfinished, /update of the cluster green did not finish.*'pulumi up'.*changes the machines/],
    ["is from 0.1", readFixture("0.1", "library").state.deployment.resources, /0\.1.*restarts etcd.*docs\/releases/],
  ])("explains what 'pulumi up' does to a stack that %s", async (_, resources, expected) => {
    selectStack(resources);
    await expect(runCli(command)).rejects.toThrow(expected);
  });
});

test("check names the flag for machines that are not in the state yet", async () => {
  selectStack();
  await expect(runCli("check")).rejects.toThrow("--ssh");
});

test("check masks the secrets in a pool's settings", async () => {
  const secret = { [secretSignature]: "", plaintext: '"/etc/hidden.conf"' };
  const pools = [{ machines: [], kubelet: { resolvConf: secret } }];
  selectStack([
    resource("KubeadmCluster", "blue"),
    resource("Inventory", "blue-inventory", { cluster: { name: "blue", machines: [] } }),
    { ...resource("Roster", "blue-roster"), inputs: { pools } },
  ]);
  expect((await targetOfStack({})).mask("/etc/hidden.conf has a loop")).toBe("[secret] has a loop");
});

test("a partly created cluster next to a complete cluster is not reported as unknown", async () => {
  const cluster = { name: "blue", machines: [] };
  const blue = [resource("KubeadmCluster", "blue"), resource("Inventory", "blue-inventory", { cluster })];
  selectStack([...blue, ...unfinished]);
  await expect(readCluster({ cluster: "green" })).rejects.toThrow("cluster green did not finish");
  await expect(readCluster({ cluster: "red" })).rejects.toThrow('no cluster "red"');
  expect((await readCluster({})).name).toBe("blue");
});

test.each(["reboot", "repair", "defrag"])(
  "%s from a stack that was taken over is refused by the machines",
  async (command) => {
    const login = { host: "192.0.2.11", port: 22, user: "root", hostKey: "ssh-ed25519 AAAA", privateKey: "key" };
    const machines = [{ name: "cp-1", role: "control-plane", address: login.host, ssh: { login } }];
    selectStack([
      resource("KubeadmCluster", "blue"),
      resource("Inventory", "blue-inventory", { cluster: { name: "blue", machines } }),
    ]);
    const sent = vi.spyOn(ssh, "onMachine").mockRejectedValue(new Error("stopped by the test"));
    onTestFinished(() => sent.mockRestore());
    await expect(runCli(command)).rejects.toThrow("stopped by the test");
    expect(sent.mock.calls[0][1].text).toContain(" takeovers=0\n");
  },
);
