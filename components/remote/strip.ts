// Removes text from shell files before they are sent or stored. Line numbers do not change.

import { scriptDocs } from "../util/manual";
import { memoize } from "../util/memoize";
import type { ShellSources } from "./sources";

/**
 * Removes all comments, except the headers of the files in `documented`. Also points the messages to the user's copy of
 * the manual.
 */
export function stripComments(sources: ShellSources, documented: string[] = []): ShellSources {
  return Object.fromEntries(
    Object.entries(sources).map(([path, text]) => {
      const header = documented.includes(path) ? (/^(?:#.*\n)*/.exec(text)?.[0] ?? "") : "";
      const code = blankComments(text.slice(header.length)).replaceAll(/(?<![\w/])docs(?=\/[\w/-]+\.md)/g, scriptDocs);
      return [path, header + code];
    }),
  );
}

/** Replaces shell comment lines with empty lines, so that line numbers do not change. Skips here-documents. */
export function blankComments(text: string): string {
  let delimiter: string | undefined;
  return text.replaceAll(/^.+$/gm, (line) => {
    if (delimiter !== undefined) {
      if (line.trimStart() === delimiter) delimiter = undefined;
      return line;
    }
    if (/^\s*#(?!!)/.test(line)) return "";
    delimiter = /(?<!<)<<-?\s*(['"]?)(\w+)\1/.exec(line)?.[2];
    return line;
  });
}

/** Every script loads these files. Their functions are never called by a computed name. */
const helperFiles = ["shell/load.sh", "shell/cause.sh"];

/**
 * Removes the comments, and the common helpers whose names appear nowhere else. The state has a copy of a local script
 * for every machine, and such a script uses few of those helpers.
 */
export const stripUnusedHelpers = memoize((sources: ShellSources): ShellSources => {
  const files = { ...stripComments(sources) };
  for (let code = ""; code !== Object.values(files).join(); ) {
    code = Object.values(files).join();
    for (const path of helperFiles.filter((each) => each in files))
      files[path] = files[path].replaceAll(/^(\w+)\(\) [{(]\n.*?^[})]$/gms, (definition, name) =>
        new RegExp(`\\b${name}\\b`).test(code.replace(definition, "")) ? definition : definition.replaceAll(/.+/g, ""),
      );
  }
  return files;
});
