// Only for the states of releases 0.3 to 0.5, which have no record of the revisions. This file recovers a step's input
// files from its stored shell code, in the format of those releases.

import { gunzipSync } from "node:zlib";
import type { Files } from "../../../components/remote/step-kinds";
import { computeRevision, type Revision } from "../../../components/rollout/revision";

export function recoverRevision(stdin: unknown): Revision | undefined {
  return typeof stdin === "string" ? computeRevision(unpackInput(stdin)) : undefined;
}

function unpackInput(stdin: string): Files {
  const packed = [...stdin.matchAll(/<<'end_of_files'.*\n([^_]*)end_of_files\n/g)].at(-1)?.[1];
  if (packed === undefined) return {};
  const commands = `${gunzipSync(Buffer.from(packed, "base64"))}`;
  const unquote = (word: string): string => word.replaceAll(/'([^']*)'|\\(')/g, "$1$2");
  const found = commands.matchAll(/^printf '%s\\n' ((?:'[^']*'|[^\s'\\]|\\')+) >"\$dir"\/(.*)$/gm);
  return Object.fromEntries(
    [...found].map(([, text, path]) => [unquote(path).replace(/^input\//, ""), `${unquote(text)}\n`]),
  );
}
