import { afterEach, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import * as output from "../../../../cli/lib/output";
import * as tool from "../../../../cli/lib/process";
import * as prompt from "../../../../cli/lib/prompt";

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
