import { expect } from "vitest";
import { checkConfig } from "../../stacks/program/config";

/** The lines of the validation error for a configuration. Empty if the configuration is valid. */
export function problems(raw: unknown): string[] {
  try {
    checkConfig(raw);
  } catch (error) {
    return (error as Error).message.split("\n");
  }
  return [];
}

/** Asserts that a configuration has exactly one problem, and returns that problem. */
export function only(raw: unknown): string {
  const [first, ...rest] = problems(raw);
  expect(first, rest.join("\n")).toMatch(/^the configuration has 1 problem\b/);
  expect(rest).toHaveLength(1);
  return rest[0].trim();
}
