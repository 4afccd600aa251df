// cloud-init parses with PyYAML, which rejects some valid YAML. It then logs a warning, and ignores the whole text.

import { type CST, LineCounter, Parser, parseDocument, visit } from "yaml";

interface Finding {
  offset: number;
  message: string;
}

/** Returns the first form that PyYAML rejects. `text` must be valid YAML. */
export function findPyYamlProblem(text: string): string | undefined {
  const lines = new LineCounter();
  const tokens = [...new Parser(lines.addNewLine).parse(text)];
  const findings = [
    ...findControls(text),
    ...findSecondDocument(tokens),
    ...findBadTokens(tokens),
    ...findUnquoted(text),
  ];
  if (findings.length === 0) return undefined;
  const [{ offset, message }] = findings;
  const { line, col } = lines.linePos(offset);
  return `line ${line}, column ${col}: cloud-init cannot read ${message}`;
}

function findControls(text: string): Finding[] {
  const offset = text.search(/(?![\t\n\r])\p{Cc}/u);
  return offset < 0 ? [] : [{ offset, message: "this control character; remove it" }];
}

function findSecondDocument(tokens: CST.Token[]): Finding[] {
  const [, second] = tokens.filter(({ type }) => type === "document");
  return second ? [{ offset: second.offset, message: 'a second YAML document; remove the line "---"' }] : [];
}

function findBadTokens(node: unknown): Finding[] {
  if (typeof node !== "object" || node === null) return [];
  const { type, source, offset } = node as CST.SourceToken | CST.FlowScalar;
  // A tab is allowed only in comments, quotes and block scalars.
  if ((type === "space" || type === "scalar") && source.includes("\t"))
    return [{ offset: offset + source.indexOf("\t"), message: "a tab outside quotes; replace it with a space" }];
  if (type === "anchor" && !/^&[\w-]+$/.test(source))
    return [{ offset, message: "this anchor; use only letters and digits, or put the value in quotes" }];
  if (type === "tag" && source === "!") return [{ offset, message: '"!" as text here; put the value in quotes' }];
  return Object.values(node).flatMap(findBadTokens);
}

function findUnquoted(text: string): Finding[] {
  const findings: Finding[] = [];
  visit(parseDocument(text, { uniqueKeys: false }), {
    Scalar(position, { type, source = "", range }, ancestors) {
      if (type !== "PLAIN") return;
      const isInFlow = ancestors.some((each) => "flow" in each && each.flow);
      const [found] = (position !== "key" && /^(=|<<)$/.exec(source)) || (isInFlow && /^:|\?/.exec(source)) || [];
      if (found) findings.push({ offset: range?.[0] ?? 0, message: `"${found}" here; put the value in quotes` });
    },
  });
  return findings;
}
