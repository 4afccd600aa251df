// Reads what a shell file declares in its comments.

import { basename } from "node:path";
import { expandBraces } from "./words";

/** Returns the names in the comments `# lint: KIND NAME…  # reason`. */
export function readDeclared(text: string, kind: "requires" | "external" | "creates"): string[] {
  const lines = text.matchAll(new RegExp(`^ *# lint: ${kind} ([^#\\n]*)`, "gm"));
  return [...lines].flatMap(([, names]) => names.trim().split(/ +/));
}

/** What comes before an item in a list of files: punctuation, a conjunction, or the indentation of a table. */
const itemStart = /([,;:.(`]|\b(and|or|optionally|including)|\n# ( {2}|-))\s*(#\s*)?$/;

/** Returns the possible file names from `Input` to the end of the header, or to its guarantees. */
export function readInputs(text: string): string[] {
  const header = /^(#.*\n)*/.exec(text)?.[0] ?? "";
  const paragraph = /\bInput\b.*?(?=^# Guarantees|$(?!\n))/ms.exec(header)?.[0] ?? "";
  const words = [...paragraph.matchAll(/[\w./*@{},-]*[\w/*}]/g)];
  const isItem = (index: number): boolean => itemStart.test(paragraph.slice(0, index));
  return words.filter((word) => /[./-]/.test(word[0]) || isItem(word.index)).flatMap(([word]) => expandBraces(word));
}

/**
 * Returns the fixed leading arguments of each usage line. `#   container.sh machine up|down NAME` results in
 * `machine up` and `machine down`.
 */
export function readUsages(text: string, path: string): string[][] {
  const name = basename(path).replaceAll(".", "\\.");
  const lines = text.matchAll(new RegExp(`^#   ${name}((?: [a-z][a-z|-]*)*)(?= |$)`, "gm"));
  return [...lines].flatMap(([, words]) =>
    expandBraces(words.replaceAll(/\S+\|\S+/g, (choice) => `{${choice.replaceAll("|", ",")}}`)).map((usage) =>
      usage.split(" ").slice(1),
    ),
  );
}
