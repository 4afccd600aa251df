// Matchers for validation errors. They check the option's path and key words. Only messages.test.ts checks the exact
// wording.

import { expect } from "vitest";

const literal = (text: string) => text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");

/** Matches a line that reports a problem at exactly `path` and contains the key words in the given order. */
export function problem(path: string, ...keywords: string[]): RegExp {
  // Match whole words only, so that "1 to 32" does not match "1 to 320".
  const words = keywords.map((keyword) => `.*(?<!\\w)${literal(keyword)}(?!\\w)`);
  return new RegExp(`^ *${literal(path)}: ${words.join("")}`, "m");
}

/** Matches a list of lines with one line for each pattern, in the same order. */
export function lines(...patterns: RegExp[]): unknown[] {
  return patterns.map((pattern) => expect.stringMatching(pattern));
}

/** Matches the lines of an error that lists exactly these problems, in this order. */
export function report(patterns: RegExp[], subject = "the configuration"): unknown[] {
  return lines(new RegExp(`^${literal(subject)} has ${patterns.length} problems?;`), ...patterns);
}

/** Returns the lines of the error that `action` throws, or an empty list if it succeeds. */
export function errorLines(action: () => unknown): string[] {
  try {
    action();
  } catch (error) {
    return (error as Error).message.split("\n");
  }
  return [];
}
