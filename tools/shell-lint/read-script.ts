// Collects the functions, calls, assignments and variable reads of a shell file from its syntax tree.

import { findAssignedNames, findInlineCode } from "./commands";
import { findFileUses } from "./file-uses";
import { readDeclared, readInputs, readUsages } from "./header";
import { type Assignment, type Scope, type Script, toPath, type Word } from "./script";
import { listChildren, type Node, type Parse, readLiteral } from "./syntax";
import { convertWord, joinParts, type Part } from "./words";

/** Where in the file a node is. */
interface Context {
  scope: Scope;
  /** Shared by the nodes of one function. `body` has the statements that always run. */
  shifts: { count: number; body: Node[] };
  /** For code in a string or a comment: its line in the file. */
  line?: number;
  declared?: Word[];
}

const identifier = /^[A-Za-z_]\w*$/;

export async function readScript(path: string, text: string, parse: Parse): Promise<Script> {
  const isLibrary = /Sourced,\s+(# )?never run/.test(text);
  const script: Script = {
    path,
    isLibrary,
    hasLoader: isLibrary || /^\. .*\/load\.sh"$/m.test(text),
    // remote/sources.ts uploads only the libraries of unindented lines, so other `load` commands do not count.
    loads: text.split("\n").flatMap((line, index) => {
      const libraries = line.startsWith("load ") ? line.split(" ").slice(1) : [];
      return libraries.map((library) => ({ path: toPath(library), line: index + 1 }));
    }),
    scopes: [],
    usages: readUsages(text, path),
    required: readDeclared(text, "requires"),
    external: readDeclared(text, "external"),
    inputWords: readInputs(text),
    createdFiles: readDeclared(text, "creates"),
    files: [],
  };
  const tree = await parse(text, path);
  await new Reader(script, parse).readScope(undefined, tree);
  return script;
}

class Reader {
  constructor(
    private readonly script: Script,
    private readonly parse: Parse,
  ) {}

  async readScope(name: string | undefined, body: Node): Promise<void> {
    const scope: Scope = { script: this.script, name, calls: [], assignments: [], reads: [] };
    this.script.scopes.push(scope);
    const always = (body.Cmd ?? body).Stmts ?? [];
    await this.read(body, { scope, shifts: { count: 0, body: always.flatMap((statement) => statement.Cmd ?? []) } });
  }

  private async read(node: Node, outer: Context): Promise<void> {
    if (node.Type === "FuncDecl") return this.readScope(readLiteral(node.Name), node.Body ?? {});
    const context = node.Comments ? await this.readComments(node, outer) : outer;
    if (node.Type === "CallExpr") await this.readCall(node, context);
    else readVariables(node, context);
    this.script.files.push(...findFileUses(node, { line: findLine(node, context), function: context.scope.name }));
    for (const child of listChildren(node)) await this.read(child, context);
    if (node.Type === "CallExpr") countShifts(node, context);
  }

  private async readComments(statement: Node, context: Context): Promise<Context> {
    const comment = statement.Comments?.find(({ Text }) => Text?.startsWith(" lint: calls "));
    if (comment === undefined) return context;
    const line = findLine(comment, context);
    const tree = await this.parse(comment.Text?.replace(" lint: calls", "") ?? "", `${this.script.path}:${line}`);
    return { ...context, declared: toWords(tree.Stmts?.[0].Cmd?.Args ?? [], { ...context, line }) };
  }

  private async readCall(node: Node, context: Context): Promise<void> {
    const { scope, declared } = context;
    const line = findLine(node, context);
    const words = toWords(node.Args ?? [], context);
    for (const each of node.Assigns ?? []) readAssignment(each, words.length > 0 ? "prefix" : "global", context);
    if (words.length === 0) return;
    const texts = words.map(({ parts }) => joinParts(parts, "$_"));
    // In a script without load.sh, cli/lib/facts/collect.ts replaces a `load` line with the text of the libraries.
    if (texts[0] === "load" && scope.name === undefined && !this.script.hasLoader) return;
    scope.calls.push({ scope, line, words, declared });
    for (const name of findAssignedNames(texts)) assignUnknown(name, node, context);
    const { code, isNewShell } = findInlineCode(texts) ?? {};
    if (!code) return;
    const shifts = { count: Number.NaN, body: [] };
    const inline = await this.parse(code, `${this.script.path}:${line}`);
    // A new shell has its own variables.
    await this.read(inline, { scope: isNewShell ? { ...scope, assignments: [], reads: [] } : scope, shifts, line });
  }
}

function readVariables(node: Node, context: Context): void {
  const { scope } = context;
  const addRead = (name: string, optional: boolean): void => {
    if (identifier.test(name)) scope.reads.push({ scope, line: findLine(node, context), name, optional });
  };
  if (node.Type === "DeclClause") {
    readDeclaration(node, context);
  } else if (node.Type === "WordIter") {
    const all: Part = { kind: "variable", name: "@", quoted: true, skip: 0 };
    const words = node.Items ? toWords(node.Items, context) : [toWord([all], node, context)];
    scope.assignments.push({ scope, name: readLiteral(node.Name) ?? "", lifetime: "global", words });
  } else if (node.Type === "ParamExp") {
    const name = readLiteral(node.Param) ?? "";
    if (/^:?=$/.test(node.Exp?.Op ?? "")) assignUnknown(name, node, context);
    addRead(name, /^:?[-+]$/.test(node.Exp?.Op ?? ""));
  } else if (node.Type?.includes("Arithm")) {
    if (node.Op === "=") assignUnknown(readLiteral(node.X) ?? "", node, context);
    for (const operand of [node.X, node.Y]) addRead(readLiteral(operand) ?? "", false);
  } else if (readLiteral(node.N)?.startsWith("{")) {
    assignUnknown(readLiteral(node.N)?.slice(1, -1) ?? "", node, context);
  }
}

function readDeclaration(node: Node, context: Context): void {
  const { scope } = context;
  const command = readLiteral(node.Variant);
  const options = (node.Args ?? []).map((arg) => (arg.Name ? "" : (readLiteral(arg.Value as Node) ?? ""))).join("");
  const isGlobal = scope.name === undefined || command === "export" || command === "readonly" || options.includes("g");
  for (const arg of node.Args ?? []) {
    if (options.includes("f") && arg.Name) {
      // `export -f NAME` fails unless the function exists, just as a call does.
      const word = toWord([{ kind: "text", text: readLiteral(arg.Name) ?? "" }], arg, context);
      scope.calls.push({ scope, line: word.line, words: [word] });
    } else if (!arg.Naked || command !== "export") {
      readAssignment(arg, isGlobal ? "global" : "local", context);
    }
  }
}

function readAssignment(node: Node, lifetime: Assignment["lifetime"], context: Context): void {
  const name = readLiteral(node.Name);
  if (name === undefined) return;
  if (node.Index || (node.Append && !node.Array)) {
    assignUnknown(name, node, context, lifetime);
    return;
  }
  const values = (node.Array?.Elems ?? [node]).flatMap(({ Value }) => (typeof Value === "object" ? [Value] : []));
  const words = toWords(values, context).filter(({ parts }) => parts.length > 0);
  // The value of a plain assignment is not split into words.
  for (const word of node.Array ? [] : words) word.parts = word.parts.map((part) => ({ ...part, quoted: true }));
  context.scope.assignments.push({ scope: context.scope, name, lifetime, words });
}

function assignUnknown(name: string, node: Node, context: Context, lifetime: Assignment["lifetime"] = "global"): void {
  const words = [toWord([{ kind: "unknown", quoted: false }], node, context)];
  context.scope.assignments.push({ scope: context.scope, name, lifetime, words });
}

function countShifts(call: Node, { shifts }: Context): void {
  const [command, ...args] = (call.Args ?? []).map(readLiteral);
  if (command === "shift") shifts.count += shifts.body.includes(call) ? Number(args.length ? args[0] : 1) : Number.NaN;
  if (command === "set" && args.includes("--")) shifts.count = Number.NaN;
}

function toWords(nodes: Node[], context: Context): Word[] {
  return nodes.flatMap((node) => convertWord(node).map((parts) => toWord(parts, node, context)));
}

function toWord(parts: Part[], node: Node, context: Context): Word {
  return { parts, scope: context.scope, line: findLine(node, context), shifted: context.shifts.count };
}

function findLine(node: Node, context: Context): number {
  return context.line ?? node.Pos?.Line ?? 0;
}
