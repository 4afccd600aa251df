import { readFileSync, writeFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import { prepareKeyFile } from "../../../../cli/lib/backups/key-file";
import * as output from "../../../../cli/lib/output";
import * as tool from "../../../../cli/lib/process";
import * as prompt from "../../../../cli/lib/prompt";
import { Sandbox } from "../../../support/shell/sandbox";

// `vi.mock` would not reach a module that an earlier test file has loaded in this worker.
afterEach(() => vi.restoreAllMocks());

test.each([
  { terminal: true, answer: true, recipients: ["age1example"] },
  { terminal: true, answer: false },
  { terminal: false, answer: true },
])("init creates a backup key only if the user accepts the offer: %j", async ({ terminal, answer, recipients }) => {
  const runTool = vi
    .spyOn(tool, "runTool")
    .mockResolvedValue({ status: 0, stdout: Buffer.from("age1example\n"), stderr: "" });
  vi.spyOn(output, "say").mockReturnValue();
  vi.spyOn(prompt, "isTerminal").mockReturnValue(terminal);
  vi.spyOn(prompt, "confirm").mockResolvedValue(answer);
  expect((await withEncryptedBackups({}, { stack: "offer" })).backup?.recipients).toEqual(recipients);
  expect(runTool.mock.calls.map(([, [flag]]) => flag)).toEqual(recipients ? ["-o", "-y"] : []);
});

const secret = `AGE-SECRET-KEY-1${"Q".repeat(58)}`;
function useKey(value, stderr = "") {
  vi.spyOn(output, "say").mockReturnValue();
  vi.spyOn(tool, "runTool").mockResolvedValue({ status: 1, stdout: Buffer.from(""), stderr });
  return withEncryptedBackups({}, { stack: "prod", "backup-key": value });
}

test("a public key becomes the recipient, and no key is created", async () => {
  const recipient = `age1${"q".repeat(58)}`;
  expect((await useKey(recipient)).backup?.recipients).toEqual([recipient]);
  expect(tool.runTool).not.toHaveBeenCalled();
});

test("a private key in place of a path is refused, and not shown", () =>
  expect(useKey(secret)).rejects.toThrow(/^--backup-key is a key, not a path[^Q]*$/));

test("the error of age is shown without the key", () =>
  expect(useKey("age1.key", `unknown type "key: ${secret}"`)).rejects.toThrow('unknown type "key: [secret]"'));

test.each(["utf8", "utf16le"] as const)("a key with a BOM and spaces, in %s, is normalized", (encoding) => {
  const file = `${new Sandbox({}).there}/key`;
  writeFileSync(file, `\uFEFF  ${secret} `, encoding);
  expect(readFileSync(prepareKeyFile(file), "utf8")).toBe(`${secret}\n`);
});
