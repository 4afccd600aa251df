import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import { prepareKeyFile } from "../../../../cli/lib/backups/key-file";
import * as output from "../../../../cli/lib/output";
import * as prompt from "../../../../cli/lib/prompt";
import { Sandbox } from "../../../support/shell/sandbox";

// `vi.mock` would not reach a module that an earlier test file has loaded in this worker.
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

let home: Sandbox;
beforeEach(() => {
  home = new Sandbox({});
  vi.stubEnv("HOME", home.there);
  vi.stubEnv("PATH", home.there);
  vi.spyOn(output, "say").mockReturnValue();
});

const useKey = (value) => withEncryptedBackups({}, { stack: "prod", "backup-key": value });

function offer(terminal: boolean, answer: boolean) {
  vi.spyOn(prompt, "isTerminal").mockReturnValue(terminal);
  vi.spyOn(prompt, "confirm").mockResolvedValue(answer);
  return withEncryptedBackups({}, { stack: "prod" });
}

test("an accepted offer creates a private key file without age, and a second run uses that file", async () => {
  const file = `${home.there}/kubeadm-ha-prod-backup.key`;
  const { backup } = await offer(true, true);
  expect(backup.recipients).toEqual([expect.stringMatching(/^age1\w{58}$/)]);
  expect(readFileSync(file, "utf8")).toMatch(
    new RegExp(`^# public key: ${backup.recipients}\nAGE-SECRET-KEY-1\\w{58}\n$`),
  );
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect((await useKey(file)).backup).toEqual(backup);
});

test.each([
  [true, false],
  [false, true],
])("no key is created with a terminal: %s, and the answer: %s", async (terminal, answer) => {
  expect(await offer(terminal, answer)).toEqual({});
  expect(readdirSync(home.there)).toEqual([]);
});

const secret = `AGE-SECRET-KEY-1${"Q".repeat(58)}`;

test("a public key becomes the recipient, and no key is created", async () => {
  const recipient = `age1${"q".repeat(58)}`;
  expect((await useKey(recipient)).backup?.recipients).toEqual([recipient]);
  expect(readdirSync(home.there)).toEqual([]);
  expect(existsSync(recipient)).toBe(false);
});

test("a private key in place of a path is refused, and not shown", () =>
  expect(useKey(secret)).rejects.toThrow(/^--backup-key is a key, not a path[^Q]*$/));

test.each([
  [secret, /^(?!.*QQQQQQQQ).*not a valid age private key/],
  ["# nothing", /the file has no key/],
])("an invalid key file is refused, and not shown (%#)", async (text, message) => {
  home.write("key", text);
  await expect(useKey(`${home.there}/key`)).rejects.toThrow(message);
});

test("a key in a missing folder is refused", () =>
  expect(useKey(`${home.there}/no/key`)).rejects.toThrow(/--backup-key .*ENOENT.*in an existing folder/));

test.each(["utf8", "utf16le"] as const)("a key with a BOM and spaces, in %s, is normalized", (encoding) => {
  const file = `${new Sandbox({}).there}/key`;
  writeFileSync(file, `\uFEFF  ${secret} `, encoding);
  expect(readFileSync(prepareKeyFile(file), "utf8")).toBe(`${secret}\n`);
});
