// Parses bash with shfmt.

import { execFile } from "node:child_process";

/**
 * A node of the tree that `shfmt --to-json` prints (https://pkg.go.dev/mvdan.cc/sh/v3/syntax). Only the fields that the
 * linter reads are listed. `Type` is present only where Go's field is an interface.
 */
export interface Node {
  Type?: string;
  Pos?: { Line: number };
  /** The text of a literal, or the word of an assignment. */
  Value?: string | Node;
  Op?: string;
  Name?: Node;
  Cmd?: Node;
  Body?: Node;
  Stmts?: Node[];
  Comments?: (Node & { Text?: string })[];
  Args?: Node[];
  Assigns?: Node[];
  Variant?: Node;
  Naked?: boolean;
  Append?: boolean;
  Array?: { Elems?: Node[] };
  Items?: Node[];
  Parts?: Node[];
  Param?: Node;
  Index?: Node;
  Length?: boolean;
  Excl?: boolean;
  Exp?: { Op: string; Word?: Node };
  Slice?: { Offset?: Node; Length?: Node };
  Repl?: { All?: boolean; Orig?: Node; With?: Node };
  /** The target of a redirection. */
  Word?: Node;
  /** The file descriptor of a redirection. */
  N?: Node;
  X?: Node;
  Y?: Node;
}

/** Returns the syntax tree of bash code. `name` is for the message of a syntax error. */
export type Parse = (code: string, name: string) => Promise<Node>;

export function createParser(shfmt: string): Parse {
  // Each process is short-lived, and would spend a third of its time on garbage collection.
  const options = { env: { ...process.env, GOGC: "off" }, maxBuffer: 2 ** 28 };
  return (code, name) =>
    new Promise((resolve, reject) => {
      const args = ["--to-json", "--language-dialect", "bash", "--filename", name];
      const child = execFile(shfmt, args, options, (error, stdout, stderr) =>
        error ? reject(new Error(stderr.trim() || error.message)) : resolve(JSON.parse(stdout)),
      );
      // If shfmt exits without reading its input, the callback reports the failure.
      child.stdin?.on("error", () => {}).end(code);
    });
}

/** Returns the nodes directly below a node, in the order of the code. */
export function listChildren(node: Node): Node[] {
  return Object.values(node)
    .flat()
    .filter((child) => typeof child === "object" && child !== null && !("Line" in child));
}

/** Returns the text of a literal, or of a word that is one unquoted literal. */
export function readLiteral(node: Node | undefined): string | undefined {
  if (node?.Parts?.length === 1 && node.Parts[0].Type === "Lit") return readLiteral(node.Parts[0]);
  return typeof node?.Value === "string" ? node.Value : undefined;
}
