import { expect, test } from "vitest";
import { previewsTable, unchangedTable } from "../../bench/figures";

test("compares a preview without changes to an empty program, pair by pair", () => {
  const pair = (cpu: number, wall: number) => ({ pulumi: { cpu, wall }, empty: { cpu: 1, wall: 2 } });
  const rows = unchangedTable([pair(1.5, 3), pair(10, 1), pair(1.25, 5), pair(1.75, 4)]);
  expect(rows.at(-1).split(/ {2,}/)).toEqual(["ratio", "1.63 (1.25 to 10.00)", "1.75 (0.50 to 2.50)"]);
});

test("computes the cost per worker from the difference to the preview with fewer workers", () => {
  const rows = previewsTable([
    { workers: 10, cpu: 3, wall: 4, memory: 218 },
    { workers: 10, cpu: 4, wall: 5, memory: 218 },
    { workers: 10, cpu: 2, wall: 4, memory: 218 },
    { workers: 100, cpu: 12, wall: 13, memory: 326 },
  ]);
  expect(rows.map((row) => row.split(/ {2,}/))).toEqual([
    ["workers", "CPU s", "times the first", "s", "MiB", "CPU s/worker", "s/worker", "MiB/worker"],
    ["10", "3.0 (2.0 to 4.0)", "1.0 (0.7 to 1.3)", "4.0 (4.0 to 5.0)", "218"],
    ["100", "12.0 (12.0 to 12.0)", "4.0 (4.0 to 4.0)", "13.0 (13.0 to 13.0)", "326", "0.100", "0.100", "1.200"],
  ]);
});
