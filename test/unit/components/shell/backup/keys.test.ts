import { expect, test } from "vitest";
import { encryptionConfiguration } from "../../../../../components/kubeadm/security";
import { fingerprintLines } from "../../../../../components/pki/encryption-history";
import { shell } from "../../../../support/shell/shell";

const [original, other] = ["+0VZMQ==", "1234"].map((secret) => ({ "key-1": secret, "key-2": "S0VZMg==" }));
const fileOf = (keys: Record<string, string>) => encryptionConfiguration([...Object.keys(keys), "identity"], keys);

const run = (lines: string, input: Record<string, string>) =>
  shell(lines, { libraries: ["shell/backup/keys"], input, before: "PKI=$INPUT/pki STATE=$INPUT/state" });

const about = (input: Record<string, string>) => run("backup_about_keys", input).stdout;

const backups = {
  "a control-plane node": () => ({ line: about({ "security/encryption.yaml": fileOf(original) }) }),
  "an etcd machine": () => ({ line: about({ "state/recovery/keys/fingerprints": fingerprintLines(original) }) }),
  "kubeadm-ha 0.4, encrypted": () => ({ files: { "backup/encryption.yaml": fileOf(original) } }),
};

function check(own: Record<string, string>, { line = "", files = {} }, used = "identity,key-1") {
  const input = {
    ...files,
    "backup/about": `encryptionKeys=${used}\n${line}`,
    "security/encryption.yaml": fileOf(own),
  };
  return run('backup_check_keys "$INPUT/backup"', input);
}

test.each(Object.entries(backups))("a backup of %s needs the same key, not only its name", (_, take) => {
  const backup = take();
  expect(check(original, backup)).toMatchObject({ status: 0, stderr: "" });
  expect(check(other, backup)).toMatchObject({ status: 1, stderr: expect.stringMatching(/different key named key-1/) });
  expect(check(other, backup, "key-2")).toMatchObject({ status: 0, stderr: "" });
});

test("a backup without fingerprints is compared by name, with a note", () => {
  expect(check(other, { line: about({}) })).toMatchObject({
    status: 0,
    stderr: expect.stringMatching(/^note: .*key-1/),
  });
  expect(check(other, {}, "")).toMatchObject({ status: 0, stderr: "" });
});

test("a missing key is named", () => {
  const { status, stderr } = check({ "key-10": "S0VZMg==" }, {});
  expect(status).toBe(1);
  expect(stderr).toMatch(/does not have: key-1\n/);
});
