// Parses a user's YAML within limits on size, nesting and the expansion of aliases.

import {
  type Alias,
  CST,
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type Node,
  parseAllDocuments,
  type YAMLMap,
} from "yaml";
import { maxFileBytes } from "./files";
import { visible } from "./problems";

/** A list of 10,000 machines with ten fields each has about 500,000 tokens and 110,000 entries. */
const maxTokens = 1_000_000;
const maxEntries = 500_000;
const maxDepth = 100;
const describeLimit = (count: number): string => `the limit of ${count.toLocaleString("en")}`;

/**
 * The values of the documents that are not empty, or the problems. A problem continues a message that starts with the
 * name of the file. It quotes at most a key, because values may be secret.
 */
export type ParsedYaml = { documents: unknown[] } | { problems: string[] };

type Report = (offset: number | undefined, message: string) => void;

/** Parses YAML with merge keys and any number of aliases, as Pulumi and Kubernetes do. */
export function parseYaml(text: string, { single = false, uniqueKeys = true } = {}): ParsedYaml {
  if (hasTooManyTokens(text)) return { problems: [` exceeds ${describeLimit(maxTokens)} YAML tokens`] };
  const lineCounter = new LineCounter();
  const problems: string[] = [];
  const report: Report = (offset, message) => {
    const { line, col } = lineCounter.linePos(offset ?? 0);
    if (problems.length < 20) problems.push(`, line ${line}, column ${col}: ${message}`);
  };
  // The library's check for duplicate keys takes quadratic time.
  const options = { lineCounter, prettyErrors: false, stringKeys: true, merge: true, uniqueKeys: false };
  const documents = parseAllDocuments(text, options);
  reportSyntax(text, documents, report);
  const second = documents.filter(hasContent)[1];
  if (single && second) report(second.range[0], "a second YAML document starts here; expected: a single document");
  if (problems.length > 0) return { problems };
  const expansion = new Expansion(report, uniqueKeys);
  try {
    for (const { contents } of documents) expansion.expand(contents, 0);
    if (problems.length > 0) return { problems };
    return { documents: documents.map((document) => document.toJS()).filter((value) => value !== null) };
  } catch (error) {
    const { message } = error as Error;
    return { problems: [error instanceof LimitError ? ` ${message}` : ` is not valid YAML (${message})`] };
  }
}

/** A trailing `---` starts a document without content. */
export function hasContent({ contents }: Document): boolean {
  return contents !== null && !(isScalar(contents) && contents.value === null);
}

/** Counts the tokens before parsing, because the parser needs hundreds of bytes for each. */
function hasTooManyTokens(text: string): boolean {
  let count = 0;
  for (const token of new Lexer().lex(text))
    if (token !== CST.SCALAR && token !== " " && ++count > maxTokens) return true;
  return false;
}

function reportSyntax(text: string, documents: Document[], report: Report): void {
  const errors = documents.flatMap(({ errors, warnings }) => [...errors, ...warnings]);
  // Text pasted from a web page or a chat can contain Unicode spaces. YAML does not treat them as whitespace, and the
  // parser's errors do not point to them.
  const space = errors.length > 0 ? text.search(/[^\S \t\r\n]|\u200B/u) : -1;
  if (space >= 0)
    report(space, `the character "${visible(text[space])}" is not a normal space; replace it with a space`);
  // Some of the parser's messages end with a quote from the input.
  else
    for (const { pos, message } of errors) report(pos[0], `is not valid YAML (${message.replace(/\.$|: ".*/s, "")})`);
}

class LimitError extends Error {}

/** Replaces aliases with the nodes that they refer to. Throws as soon as the result exceeds a limit. */
class Expansion {
  private readonly anchors = new Map<string, Node>();
  private readonly visited = new Set<Node>();
  private entries = 0;
  private characters = 0;

  constructor(
    private readonly report: Report,
    private readonly uniqueKeys: boolean,
  ) {}

  expand(given: unknown, depth: number): unknown {
    const node = isAlias(given) ? this.resolve(given) : given;
    if (!isNode(node)) return node;
    if (!this.visited.has(node)) this.inspect(node);
    if (isScalar(node)) this.characters += node.source?.length ?? 0;
    if (isMap(node) || isSeq(node)) this.entries += node.items.length;
    if (this.entries > maxEntries || this.characters > maxFileBytes)
      throw new LimitError(
        `expands beyond ${describeLimit(maxEntries)} entries or ${maxFileBytes / 2 ** 20} MiB; ` +
          "use fewer nested aliases and merge keys",
      );
    if (depth > maxDepth)
      throw new LimitError(`is nested beyond the limit of ${maxDepth} levels; check its aliases and merge keys`);
    if (isSeq(node)) node.items = node.items.map((item) => this.expand(item, depth + 1));
    if (isMap(node))
      for (const pair of node.items)
        [pair.key, pair.value] = [pair.key, pair.value].map((each) => this.expand(each, depth + 1));
    return node;
  }

  private resolve({ source, range }: Alias): Node | undefined {
    if (!this.anchors.has(source))
      this.report(range?.[0], `the alias "*${source}" is not defined; add the anchor "&${source}" before it`);
    return this.anchors.get(source);
  }

  private inspect(node: Node): void {
    this.visited.add(node);
    if (node.anchor) this.anchors.set(node.anchor, node);
    if (this.uniqueKeys && isMap(node)) this.reportDuplicates(node);
  }

  private reportDuplicates({ items }: YAMLMap): void {
    const seen = new Set<unknown>();
    for (const { value, source, range } of items.map(({ key }) => key).filter(isScalar)) {
      if (seen.has(value)) this.report(range?.[0], `the key ${source} appears twice; remove one of them`);
      seen.add(value);
    }
  }
}

export function isTree(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
