import { beforeEach, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import { confirm, isTerminal } from "../../../../cli/prompt";
import { runTool } from "../../../../cli/tool";

vi.mock("../../../../cli/prompt");
vi.mock("../../../../cli/tool");
vi.mock("../../../../cli/run-step");

beforeEach(() => {
  vi.resetAllMocks();
  vi.mocked(runTool).mockResolvedValue({ status: 0, stdout: Buffer.from("age1example\n"), stderr: "" });
});

test.each([
  { terminal: true, answer: true, recipients: ["age1example"] },
  { terminal: true, answer: false },
  { terminal: false, answer: true },
])("init creates a backup key only if the user accepts the offer: %j", async ({ terminal, answer, recipients }) => {
  vi.mocked(isTerminal).mockReturnValue(terminal);
  vi.mocked(confirm).mockResolvedValue(answer);
  expect((await withEncryptedBackups({}, { stack: "offer" })).backup?.recipients).toEqual(recipients);
  expect(vi.mocked(runTool).mock.calls.map(([, [flag]]) => flag)).toEqual(recipients ? ["-o", "-y"] : []);
});
