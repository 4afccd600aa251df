import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { TextDocument } from "vscode-languageserver-textdocument";
import { getLanguageService } from "yaml-language-server";
import { root } from "./place";

/** The YAML language server that editors use. It finds the schema through the first line of a file. */
const service = getLanguageService({
  schemaRequestService: async (uri) => readFileSync(fileURLToPath(uri), "utf8"),
  workspaceContext: { resolveRelativePath: (path, from) => new URL(path, from).href },
});
service.configure({ validate: true, completion: true, hover: true });

let edits = 0;
const opened = (text: string) =>
  TextDocument.create(pathToFileURL(join(root, "stacks/Pulumi.edited.yaml")).href, "yaml", ++edits, text);

/** The diagnostics for a file in stacks/, in document order, each as `marked text: message`. */
export async function marksIn(text: string): Promise<string[]> {
  const document = opened(text);
  const marks = await service.doValidation(document, false);
  return marks
    .sort((a, b) => document.offsetAt(a.range.start) - document.offsetAt(b.range.start))
    .map(({ range, message }) => `${document.getText(range)}: ${message}`);
}

/** The completions at the cursor. `|` in `text` marks the cursor. */
export async function offeredIn(text: string): Promise<string[]> {
  const document = opened(text.replace("|", ""));
  const { items } = await service.doComplete(document, document.positionAt(text.indexOf("|")), false);
  return items.map(({ label }) => label);
}
