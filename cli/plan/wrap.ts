// Fits text and tables into the width of a terminal.

import { columns } from "../lib/output";

/** Breaks lines at spaces, and inside a word only if the word is longer than a line. */
export function wrapText(text: string, width: number): string[] {
  if (text.length <= width) return text.split("\n");
  const line = new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S{${width}}`, "g");
  return (text.match(line) ?? []).map((each) => each.trimEnd());
}

const gap = 2;
/** A narrower column would break most words. */
const narrowest = 9;

/** The first row is the heading. `main` is the column that may be twice as wide as the others. */
export function wrapTable(rows: string[][], width: number, main: number): string[] {
  const widths = chooseWidths(rows, width, main);
  const lines = rows.flatMap((row) => {
    const cells = row.map((cell, x) => wrapText(cell, widths[x]));
    const height = Math.max(...cells.map(({ length }) => length));
    return Array.from({ length: height }, (_, y) => cells.map((cell) => cell[y] ?? ""));
  });
  return columns(lines).map((line) => line.trimEnd());
}

function chooseWidths([heading, ...body]: string[][], width: number, main: number): number[] {
  const measure = (parts: (title: string) => string[]): number[] =>
    heading.map((title, x) => Math.max(...[...parts(title), ...body.map((row) => row[x])].map(({ length }) => length)));
  const excess = (widths: number[]): number => widths.reduce((sum, each) => sum + gap + each, -gap) - width;
  const unwrapped = measure((title) => [title]);
  if (excess(unwrapped) <= 0) return unwrapped;
  const widths = measure((title) => title.split(" "));
  for (let left = excess(widths); left > 0; left--) {
    const weights = widths.map((each, x) => (each <= narrowest ? 0 : each / (x === main ? 2 : 1)));
    if (Math.max(...weights) === 0) break;
    widths[weights.indexOf(Math.max(...weights))]--;
  }
  return widths;
}
