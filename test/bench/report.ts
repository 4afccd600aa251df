/**
 * Prints a table of the measurements on standard input. Times are in seconds. Usage, with the format of an input line:
 *
 *   report.ts unchanged    EMPTY-CPU EMPTY-WALL STACK-CPU STACK-WALL
 *   report.ts previews     WORKERS CPU WALL MIB
 */
import { readFileSync } from "node:fs";
import { previewsTable, unchangedTable } from "./figures";

const tables: Record<string, (rows: number[][]) => string[]> = {
  unchanged: (rows) =>
    unchangedTable(
      rows.map(([cpu, wall, ...pulumi]) => ({ empty: { cpu, wall }, pulumi: { cpu: pulumi[0], wall: pulumi[1] } })),
    ),
  previews: (rows) => previewsTable(rows.map(([workers, cpu, wall, memory]) => ({ workers, cpu, wall, memory }))),
};

const rows = readFileSync(0, "utf8").trimEnd().split("\n");
for (const line of tables[process.argv[2]](rows.map((row) => row.split(" ").map(Number)))) console.log(line);
