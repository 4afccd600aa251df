// Finds the paths below $STATE and $INPUT in a shell file.

import { type Node, readLiteral } from "./syntax";
import { convertWord, expandBraces, joinParts, type Part } from "./words";

/** A word that names a file. `base` is a variable, and `path` is the text after it, with `*` for each expansion. */
export interface FileUse {
  base: string;
  path: string;
  line: number;
  /** Undefined at the top level of the file. */
  function?: string;
  isWritten: boolean;
  /** The variable that receives this path. */
  alias?: string;
}

/** The commands that create their last argument. */
const copiers = ["cp", "mv", "install", "ln"];
/** The commands that create all of their arguments. */
const creators = ["mkdir", "touch"];
/** The functions of the shell libraries that write a file, with the position of that argument. */
const outputArguments: Record<string, number> = { attempt_logged: 1, copy_lines: 1, objects_write: 1, progress_run: 2 };
/** The options whose value is an output file. */
const outputOptions = ["-o", "-out", "--output"];

/** Returns the uses in the words that are directly below a node. */
export function findFileUses(node: Node, site: Pick<FileUse, "line" | "function">): FileUse[] {
  const read = (word: Node | undefined, isWritten: boolean, alias?: string): FileUse[] =>
    (word?.Parts ? convertWord(word) : []).flatMap(splitPaths).map((use) => ({ ...use, ...site, isWritten, alias }));

  if (node.Type === "CallExpr") {
    const args = node.Args ?? [];
    const texts = args.map((arg) => readLiteral(arg) ?? "");
    const isWritten = (index: number): boolean =>
      creators.includes(texts[0]) ||
      (copiers.includes(texts[0]) && index === args.length - 1) ||
      outputArguments[texts[0]] === index ||
      outputOptions.includes(texts[index - 1]);
    return args.flatMap((arg, index) => read(arg, isWritten(index)));
  }
  if (node.Word) return read(node.Word, /^&?>/.test(node.Op ?? ""));
  if (node.Name && typeof node.Value === "object") return read(node.Value, false, readLiteral(node.Name));
  const others = [node.X, node.Y, ...(node.Items ?? []), ...(node.Array?.Elems ?? []).map(({ Value }) => Value)];
  return others.flatMap((word) => read(word as Node | undefined, false));
}

function splitPaths(parts: Part[]): Pick<FileUse, "base" | "path">[] {
  return parts.flatMap((part, index) => {
    if (part.kind !== "variable") return [];
    const rest = joinParts(parts.slice(index + 1), "*");
    return expandBraces(rest).map((text) => ({ base: part.name, path: `${/^[\w./*@+-]*/.exec(text)}` }));
  });
}
