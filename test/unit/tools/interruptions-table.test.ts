import { expect, test } from "vitest";
import { merged, type Row, rowsOf, table } from "../../e2e/interruptions/table";

const row = (step: string, seconds: string): Row => ({
  step,
  when: "middle",
  fault: "engine killed",
  run: "killed",
  outcome: "healthy",
  seconds,
});

test("a table is read as it was written", () => {
  const rows = [row("join", "12"), row("leave", "")];
  expect(rowsOf(table(rows))).toEqual(rows);
});

test("a later run's rows take the place of an earlier one's, and the others stay", () => {
  expect(merged([row("join", "12"), row("leave", "40")], [row("leave", "50"), row("init", "3")])).toEqual([
    row("join", "12"),
    row("leave", "50"),
    row("init", "3"),
  ]);
});
