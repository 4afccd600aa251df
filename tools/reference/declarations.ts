import { readFileSync } from "node:fs";
import ts from "typescript";

/** A field of an interface, or an output of a component. */
export interface Field {
  /** Its comment. */
  doc: string;
  /** What its comment says of its default. */
  default?: string;
  /** Its type as the source has it. */
  type: string;
  /** Whether it may be left out. */
  optional: boolean;
}

/** What is declared under a name. */
export interface Declaration {
  /** Its comment. */
  doc: string;
  /** Fields by name, inherited ones last. */
  fields: Record<string, Field>;
  /** Of a closed set of values, these by name, each with its comment. */
  values?: Record<string, { value: string; doc: string }>;
}

/** Declarations by name. */
export type Declarations = Record<string, Declaration>;

/**
 * The interfaces, classes and sets of values in some sources, with their comments. Read as they are written, without
 * the compiler's knowledge of types, which takes seconds: arguments here are flat interfaces.
 */
export function declarationsIn(files: string[]): Declarations {
  const declared: Declarations = {};
  const bases: Record<string, string[]> = {};
  for (const file of files) {
    const source = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.ES2022, true);
    for (const node of source.statements) {
      if ((ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node)) && node.name) {
        declared[node.name.text] = { doc: commentOf(node).doc, fields: fieldsOf(node) };
        bases[node.name.text] = (node.heritageClauses ?? []).flatMap((clause) =>
          clause.types.map(({ expression }) => expression.getText()),
        );
      } else if (ts.isVariableStatement(node)) Object.assign(declared, valuesOf(node));
    }
  }
  const inherited = (name: string): Declaration["fields"] =>
    Object.assign({}, declared[name]?.fields, ...(bases[name] ?? []).map(inherited));
  for (const name of Object.keys(bases)) declared[name].fields = inherited(name);
  return declared;
}

function fieldsOf(node: ts.InterfaceDeclaration | ts.ClassDeclaration): Declaration["fields"] {
  const fields: Declaration["fields"] = {};
  for (const member of node.members) {
    const isField = ts.isPropertySignature(member) || ts.isPropertyDeclaration(member);
    const isPrivate = ts.canHaveModifiers(member) && member.modifiers?.some(isHidden);
    if (!isField || !member.type || isPrivate) continue;
    const type = member.type.getText().replaceAll(/\s+/g, " ");
    fields[member.name.getText()] = { ...commentOf(member), type, optional: member.questionToken !== undefined };
  }
  return fields;
}

function isHidden({ kind }: ts.ModifierLike): boolean {
  return kind === ts.SyntaxKind.PrivateKeyword || kind === ts.SyntaxKind.StaticKeyword;
}

/** Closed sets of values, which are constants here. */
function valuesOf(statement: ts.VariableStatement): Declarations {
  const sets = statement.declarationList.declarations.flatMap(({ name, initializer }) => {
    const object = initializer && ts.isAsExpression(initializer) ? initializer.expression : undefined;
    if (!object || !ts.isObjectLiteralExpression(object)) return [];
    const values = object.properties.flatMap((each) =>
      ts.isPropertyAssignment(each) && ts.isStringLiteral(each.initializer)
        ? [[each.name.getText(), { value: each.initializer.text, doc: commentOf(each).doc }]]
        : [],
    );
    return [[name.getText(), { ...commentOf(statement), fields: {}, values: Object.fromEntries(values) }]];
  });
  return Object.fromEntries(sets);
}

function commentOf(node: ts.Node): { doc: string; default?: string } {
  const parts = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc);
  const text = (comment: string | ts.NodeArray<ts.JSDocComment> | undefined) =>
    (typeof comment === "string" ? comment : (comment ?? []).map(partOf).join("")).replaceAll(/\s+/g, " ").trim();
  const tag = parts.flatMap(({ tags }) => [...(tags ?? [])]).find(({ tagName }) => tagName.text === "default");
  return {
    doc: text(parts.at(-1)?.comment),
    ...(tag ? { default: text(tag.comment) } : {}),
  };
}

/** A part of a comment; what it links to stands there by its name. */
function partOf(part: ts.JSDocComment): string {
  return ts.isJSDocLink(part) ? `\`${part.name?.getText()}\`${part.text}` : part.text;
}
