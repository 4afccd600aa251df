import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runCli } from "../../../support/cli";
import { Sandbox } from "../../../support/shell/sandbox";

/** Makes standard input a terminal, and makes `pulumi preview` print `output`. */
function onTerminal(output: string, status = 0) {
  const sandbox = new Sandbox({
    pulumi: `[ "$1" = preview ] || exit 0; echo "$*" >$there/called; cat $there/output; exit ${status}`,
  });
  sandbox.write("output", output);
  vi.stubEnv("PATH", `${join(sandbox.there, "bin")}:${process.env.PATH}`);
  vi.stubEnv("KUBEADM_HA_PULUMI", "pulumi");
  const { isTTY } = process.stdin;
  process.stdin.isTTY = true;
  const stdout = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    process.stdin.isTTY = isTTY;
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });
  return {
    called: () => sandbox.read("called").trim(),
    printed: () => stdout.mock.calls.map(([text]) => text).join(""),
  };
}

const preview = JSON.stringify({
  steps: [{ op: "create", urn: "urn:pulumi:prod::project::random:index:Pet::pet" }],
  changeSummary: { create: 1 },
});

test("on a terminal, plan runs the preview instead of waiting for input", async () => {
  const { called, printed } = onTerminal(preview);
  expect(await runCli("plan", "--json")).toBe(0);
  expect(called()).toBe("preview --json --show-sames");
  expect(JSON.parse(printed())).toMatchObject({ clusters: [], failed: false });
});

test("--stack runs the preview of that stack, also without a terminal", async () => {
  const { called } = onTerminal(preview);
  process.stdin.isTTY = false;
  expect(await runCli("--stack", "prod", "plan")).toBe(0);
  expect(called()).toBe("preview --json --show-sames --stack prod");
  await expect(runCli("plan", "--stack", "prod", "preview.json")).rejects.toThrow("--stack cannot be used");
});

const diagnostics = [
  { severity: "info", message: "compiling\n" },
  { severity: "error", message: "\u001b[31mcluster.podCidr: is invalid\u001b[0m\n" },
];

test.each([
  ["document", JSON.stringify({ diagnostics })],
  [
    "event log",
    diagnostics.map((diagnosticEvent, sequence) => JSON.stringify({ sequence, diagnosticEvent })).join("\n"),
  ],
])("a failed preview prints Pulumi's errors from its %s, and no plan", async (_, output) => {
  const { printed } = onTerminal(output, 1);
  await expect(runCli("plan")).rejects.toThrow(/^the preview failed:\ncluster.podCidr: is invalid$/);
  expect(printed()).toBe("");
});
