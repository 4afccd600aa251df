/** Formats the benchmark's preview measurements as tables. */

/** The CPU time of all of a preview's processes, and its wall-clock time, in seconds. */
export interface Used {
  cpu: number;
  wall: number;
}

/** Two consecutive previews: one of an existing cluster's stack, and one of an empty program. */
export interface Pair {
  pulumi: Used;
  empty: Used;
}

/** The first preview of a new stack. `memory` is the program's peak memory in MiB. */
export interface First extends Used {
  workers: number;
  memory: number;
}

/**
 * Formats a table of previews that found no changes. It shows the median and range of the times for the cluster's stack
 * and for the empty program, and of the ratio between them.
 */
export function unchangedTable(pairs: Pair[]): string[] {
  const row = (name: string, digits: number, value: (pair: Pair, column: keyof Used) => number) => {
    const values = (column: keyof Used) => pairs.map((pair) => value(pair, column));
    return line(name, [spread(values("cpu"), digits), spread(values("wall"), digits)], [24, 24]);
  };
  return [
    line("no change", ["CPU s", "s"], [24, 24]),
    row("empty", 1, ({ empty }, column) => empty[column]),
    row("pulumi", 1, ({ pulumi }, column) => pulumi[column]),
    row("ratio", 2, ({ pulumi, empty }, column) => pulumi[column] / empty[column]),
  ];
}

/**
 * Tabulates first previews, with one row per number of workers. A row has the measurements, the CPU time relative to
 * the first row, and the cost per additional worker compared with the previous row.
 */
export function previewsTable(all: First[]): string[] {
  const columns = ["cpu", "wall", "memory"] as const;
  const rows = [...new Set(all.map(({ workers }) => workers))].map((workers) => {
    const values = (column: keyof First) => all.filter((each) => each.workers === workers).map((each) => each[column]);
    return { workers, values, middle: (column: keyof First) => median(values(column)) };
  });
  const cells = ({ workers, values, middle }: (typeof rows)[number], i: number) => {
    const before = rows[i - 1];
    const times = values("cpu").map((cpu) => cpu / rows[0].middle("cpu"));
    const added = columns.map((column) =>
      before ? ((middle(column) - before.middle(column)) / (workers - before.workers)).toFixed(3) : "",
    );
    const taken = [spread(values("cpu"), 1), spread(times, 1), spread(values("wall"), 1)];
    return [...taken, middle("memory").toFixed(0), ...added];
  };
  const titles = ["CPU s", "times the first", "s", "MiB", "CPU s/worker", "s/worker", "MiB/worker"];
  const widths = [22, 22, 22, 8, 14, 12, 12];
  return [line("workers", titles, widths), ...rows.map((row, i) => line(String(row.workers), cells(row, i), widths))];
}

function median(values: number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

/** Formats values as `median (minimum to maximum)`. */
function spread(values: number[], digits: number): string {
  const all = [median(values), Math.min(...values), Math.max(...values)];
  const [middle, least, most] = all.map((value) => value.toFixed(digits));
  return `${middle} (${least} to ${most})`;
}

function line(name: string, cells: string[], widths: number[]): string {
  return (name.padEnd(9) + cells.map((cell, i) => cell.padStart(widths[i])).join("")).trimEnd();
}
