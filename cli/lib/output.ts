/**
 * Removes control characters, except newlines and tabs, from every string in a value. A compromised machine controls
 * the text that it reports, and could use escape sequences to hide or fake terminal output.
 */
export function printable<Value>(value: Value): Value {
  const shown = (text: string) => text.replace(/[^\P{Cc}\n\t]/gu, "");
  return JSON.parse(JSON.stringify(value), (_, each) => (typeof each === "string" ? shown(each) : each));
}

/** Formats rows as aligned columns. `paint` receives each cell with its trailing padding. */
export function columns(
  rows: string[][],
  paint: (cell: string, column: number, row: number) => string = (cell) => cell,
): string[] {
  const widths = rows[0]?.map((_, i) => Math.max(...rows.map((row) => row[i].length))) ?? [];
  return rows.map((row, y) => {
    const last = row.length - 1;
    return row.map((cell, x) => paint(x === last ? cell : cell.padEnd(widths[x] + 2), x, y)).join("");
  });
}

/** Prints a progress line, a note or a warning. Standard output is reserved for results. */
export function say(text: string): void {
  process.stderr.write(`${text}\n`);
}

export type Progress = (step: string) => void;

/** Returns a function that prints the next step, with the minutes and seconds since this call. */
export function startProgress(): Progress {
  const start = Date.now();
  return (step) => {
    const seconds = Math.floor((Date.now() - start) / 1000);
    say(`${step} (${Math.floor(seconds / 60)}m${`${seconds % 60}`.padStart(2, "0")}s elapsed)`);
  };
}

let isDebugging = false;

export function enableDebugging(): void {
  isDebugging = true;
}

/** Prints a line only with --debug. */
export function debug(text: string): void {
  if (isDebugging) say(`debug: ${process.uptime().toFixed(2)} s: ${text}`);
}

/** Calls `report` every 10 s until `work` has finished. */
export function withProgress<T>(work: Promise<T>, report: () => void): Promise<T> {
  const timer = setInterval(report, 10_000);
  return work.finally(() => clearInterval(timer));
}

export function printJson(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value, undefined, 2)}\n`);
}
