// Reduces shfmt's words to the forms that the linter can evaluate.

import { type Node, readLiteral } from "./syntax";

export interface Variable {
  kind: "variable";
  name: string;
  quoted: boolean;
  /** For `$@`, `${@:2}` and `${array[@]}`: the number of leading elements that are left out. */
  skip?: number;
  /** The word in `${name:-word}`. */
  fallback?: Part[];
  /** The word in `${name:+word}`. */
  alternative?: Part[];
  /** The substitution in `${name//a/b}` or `${name/#/b}`. */
  replace?: (text: string) => string;
}

export type Part = { kind: "text"; text: string } | Variable | { kind: "unknown"; quoted: boolean };

/** Returns the parts of each word that results from brace expansion. */
export function convertWord(word: Node): Part[][] {
  const literal = readLiteral(word);
  if (literal === undefined) return [convertParts(word, false)];
  return expandBraces(literal).map((text) => [{ kind: "text", text }]);
}

export function expandBraces(text: string): string[] {
  const [, before, list, after] = /^(.*?)\{([^{}]*,[^{}]*)\}(.*)$/.exec(text) ?? [];
  return list === undefined ? [text] : list.split(",").flatMap((item) => expandBraces(before + item + after));
}

/** Returns the text of a word, with `placeholder` for each expansion. */
export function joinParts(parts: Part[], placeholder: string): string {
  return parts.map((part) => (part.kind === "text" ? part.text : placeholder)).join("");
}

function convertParts(node: Node | undefined, quoted: boolean): Part[] {
  return (node?.Parts ?? []).flatMap((part): Part[] => {
    const text = readLiteral(part) ?? "";
    if (part.Type === "SglQuoted") return [{ kind: "text", text }];
    if (part.Type === "Lit") return [{ kind: "text", text: text.replaceAll(quoted ? /\\([$`"\\])/g : /\\(.)/g, "$1") }];
    if (part.Type === "DblQuoted") return convertParts(part, true);
    // A number is always one word.
    if (part.Type === "ArithmExp") return [{ kind: "unknown", quoted: true }];
    return (part.Type === "ParamExp" && convertExpansion(part, quoted)) || [{ kind: "unknown", quoted }];
  });
}

function convertExpansion(node: Node, quoted: boolean): Part[] | undefined {
  const name = readLiteral(node.Param) ?? "";
  const isList = name === "@" || readLiteral(node.Index) === "@";
  const variable: Variable = { kind: "variable", name, quoted, skip: isList ? 0 : undefined };
  if (node.Length || node.Excl || (node.Index && !isList)) return undefined;
  if (node.Exp) {
    // ${array[@]+"${array[@]}"} is how bash 3 expands an array that may be empty.
    if (isList) return node.Exp.Op === "+" ? convertParts(node.Exp.Word, quoted) : undefined;
    if (node.Exp.Op === ":+") return [{ ...variable, alternative: convertParts(node.Exp.Word, quoted) }];
    return /^:?-$/.test(node.Exp.Op) ? [{ ...variable, fallback: convertParts(node.Exp.Word, quoted) }] : undefined;
  }
  if (node.Slice) {
    const offset = Number(readLiteral(node.Slice.Offset));
    return name === "@" && offset > 0 && !node.Slice.Length ? [{ ...variable, skip: offset - 1 }] : undefined;
  }
  if (node.Repl) {
    const [from, to] = [readLiteral(node.Repl.Orig), readLiteral(node.Repl.With)];
    if (from === undefined || to === undefined) return undefined;
    if (from === "#") return [{ ...variable, replace: (text) => to + text }];
    if (!node.Repl.All || !/^[\w-]+$/.test(from)) return undefined;
    return [{ ...variable, replace: (text) => text.replaceAll(from, to) }];
  }
  return [variable];
}
