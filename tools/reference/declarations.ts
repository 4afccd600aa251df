import { readFileSync } from "node:fs";
import ts from "typescript";

/** A field of an interface, or an output of a component. */
export interface Field {
  doc: string;
  /** The text of the `@default` tag. */
  default?: string;
  /** The type as it is written in the source. */
  type: string;
  optional: boolean;
}

/** An interface, a class or an enum-like constant. */
export interface Declaration {
  doc: string;
  /** The fields by name. Inherited fields come last. */
  fields: Record<string, Field>;
  /** For an enum-like constant, its members by name. */
  values?: Record<string, { value: string; doc: string }>;
}

export type Declarations = Record<string, Declaration>;

/**
 * Reads the interfaces, classes and enum-like constants in `files`, with their comments. It only parses the syntax,
 * because type checking takes seconds and our arguments are plain interfaces.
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

/** Reads enum-like constants, which are declared as `const X = { … } as const`. */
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

/** The text of one part of a JSDoc comment. A link is replaced by the name of its target. */
function partOf(part: ts.JSDocComment): string {
  return ts.isJSDocLink(part) ? `\`${part.name?.getText()}\`${part.text}` : part.text;
}
