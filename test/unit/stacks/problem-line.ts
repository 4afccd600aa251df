import { expect } from "vitest";

const escaped = (text: string) => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/**
 * Matches one line of a validation error that has exactly this path and contains the fragments in this order. The exact
 * wording is in the snapshot of messages.test.ts.
 */
export function problemAt(path: string, ...fragments: string[]) {
  return expect.stringMatching(new RegExp(`^ *${escaped(path)}: .*${fragments.map(escaped).join(".*")}`));
}
