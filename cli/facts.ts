// Helpers for the scripts that collect facts. These are not unpacked, so that they also work if the disk is full.

import { shellSources } from "../components/remote/sources";

/** Returns a script in which each `load` line is replaced by the text of its libraries, which must load no others. */
export function standalone(script: string): string {
  const sources = shellSources(script);
  return sources[script].replaceAll(/^load (.*)/gm, (_, names: string) =>
    names
      .split(" ")
      .map((name) => sources[`${name}.sh`])
      .join(""),
  );
}

/** Parses lines that consist of a keyword and values. The result returns the values of each line with a keyword. */
export function factLines(text: string): (keyword: string) => string[][] {
  const lines = text.split("\n").map((line) => line.split(" "));
  return (keyword) => lines.filter(([first]) => first === keyword).map(([, ...values]) => values);
}
