import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runCli } from "../../../support/cli";
import { fakeStack } from "../../../support/cli-on-state";
import { Sandbox } from "../../../support/shell/sandbox";

/** Returns the path of an encrypted backup. age reports its arguments and fails. */
function encryptedBackup(): string {
  const cluster = { name: "test", machines: [] };
  const urn = "urn:pulumi:test::site::kubeadm-ha:index:Inventory::test-inventory";
  fakeStack({ deployment: { resources: [{ urn, outputs: { cluster } }] } }, {});
  const sandbox = new Sandbox({ age: 'echo "$*" >&2; exit 1' });
  sandbox.write("backup.tar.gz.age", "age-encryption.org/v1");
  vi.stubEnv("PATH", `${join(sandbox.there, "bin")}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return join(sandbox.there, "backup.tar.gz.age");
}

test.each(["--backup-key", "--identity"])("%s names the key that decrypts the backup", async (flag) => {
  await expect(runCli("restore", encryptedBackup(), flag, "my.key")).rejects.toThrow("--decrypt --identity my.key");
});

test("an encrypted backup without a key is refused with the name of the flag", async () => {
  await expect(runCli("restore", encryptedBackup())).rejects.toThrow(/is encrypted.*--backup-key/);
});
