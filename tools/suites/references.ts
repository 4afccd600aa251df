// Finds the files of the repository that one file uses.

import { posix, relative } from "node:path";
import ts from "typescript";
import { needs, sourceFile } from "../../components/remote/sources";
import { stepKinds } from "../../components/remote/step-kinds";
import { contains } from "./suites";

/** Converts a path in a `load` line or a step kind into a path from the repository root. */
function scriptPath(script: string): string {
  return relative(`${__dirname}/../..`, sourceFile(script));
}

const scriptsByKind = new Map(
  Object.entries(stepKinds).flatMap(([kind, step]) => ("script" in step ? [[kind, scriptPath(step.script)]] : [])),
);

/** Whether a file is test code or test data. */
export function isTest(file: string): boolean {
  return file.startsWith("test/");
}

/** The libraries that a shell script loads. */
export function findLoads(text: string): string[] {
  return needs(text).map(scriptPath);
}

/**
 * The members of `files` that a TypeScript or JavaScript file names in a string: in an import of any form, as a path,
 * or through the kind of a step.
 */
export function findReferences(file: string, text: string, files: ReadonlySet<string>): string[] {
  // This table names every script, but runs none. A script belongs to the files that name its kind.
  const isTable = file === "components/remote/step-kinds.ts";
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteralLike(node)) {
      if (!isTable || node.text.startsWith(".")) found.push(...resolveString(file, node.text, files));
    } else if (ts.isTemplateExpression(node)) found.push(...resolveTemplate(file, node, files));
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  // The product names pages of the manual in its messages, but only tests read them.
  return isTest(file) ? found : found.filter((path) => !path.endsWith(".md"));
}

function resolveString(file: string, text: string, files: ReadonlySet<string>): string[] {
  const script = scriptsByKind.get(text);
  if (script !== undefined && !isTest(file)) return [script];
  const beside = posix.join(posix.dirname(file), text);
  const module = beside.replace(/\.js$/, "");
  const modules = text.startsWith(".") ? [`${module}.ts`, `${module}.js`, `${module}/index.ts`] : [];
  // Without a slash, a name such as package.json usually belongs to a temporary project.
  const paths = text.includes("/") ? [beside, text, `components/${text}`] : [beside];
  const exact = [...modules, ...paths].find((path) => files.has(path));
  if (exact !== undefined) return [exact];
  // Tests also copy whole folders, such as an example. A top-level folder is too general to count.
  const folders = isTest(file) && /\w\/\w/.test(text) ? paths.filter((path) => /\w\/\w/.test(path)) : [];
  return folders.flatMap((folder) => [...files].filter((path) => contains(`${folder}/`, path)));
}

/** Resolves the two forms `${root}/FOLDER/NAME` and `FOLDER/${name}.EXTENSION`. */
function resolveTemplate(file: string, template: ts.TemplateExpression, files: ReadonlySet<string>): string[] {
  const start = template.head.text;
  const end = template.templateSpans.at(-1)?.literal.text ?? "";
  if (start === "" && /^\/.+\//.test(end)) return resolveString(file, end.slice(1), files);
  if (!start.includes("/") || !/\.\w+$/.test(end)) return [];
  const starts = [start, posix.join(posix.dirname(file), start)];
  return [...files].filter((path) => path.endsWith(end) && starts.some((each) => path.startsWith(each)));
}
