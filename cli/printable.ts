/**
 * A value with texts that a terminal shows as they are. Whoever has a machine chooses what that says of itself; with a
 * control character in it, the rest might be hidden or look otherwise. Pure.
 */
export function printable<Value>(value: Value): Value {
  const shown = (text: string) => text.replace(/[^\P{Cc}\n\t]/gu, "");
  return JSON.parse(JSON.stringify(value), (_, each) => (typeof each === "string" ? shown(each) : each));
}

/** Rows with their cells below each other; PAINT gets a cell with the spaces behind it. Pure. */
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
