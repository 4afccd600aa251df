import { afterEach, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import * as prompt from "../../../../cli/prompt";
import * as steps from "../../../../cli/run-step";
import * as tool from "../../../../cli/tool";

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
  vi.spyOn(steps, "say").mockReturnValue();
  vi.spyOn(prompt, "isTerminal").mockReturnValue(terminal);
  vi.spyOn(prompt, "confirm").mockResolvedValue(answer);
  expect((await withEncryptedBackups({}, { stack: "offer" })).backup?.recipients).toEqual(recipients);
  expect(runTool.mock.calls.map(([, [flag]]) => flag)).toEqual(recipients ? ["-o", "-y"] : []);
});
