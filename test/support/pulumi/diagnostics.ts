import { expect } from "vitest";
import type { Ended } from "../process";

/** Asserts that Pulumi failed, that its first error starts with `beginning`, and that it lists that error once. */
export function expectReasonOnce({ status, stdout }: Ended, beginning: string): void {
  // The progress lines above this heading repeat every message when the output is not a terminal.
  const [, diagnostics = ""] = stdout.split("\nDiagnostics:\n");
  expect(status).not.toBe(0);
  expect(stdout).not.toContain("error serializing");
  expect(/error: (.*)/.exec(diagnostics)?.[1].slice(0, beginning.length), stdout).toBe(beginning);
  expect(diagnostics.split(beginning), stdout).toHaveLength(2);
}
