/** The result of one interruption. */
export interface Row {
  /** The step that was running. */
  step: string;
  /** How far the step had progressed. */
  when: string;
  fault: string;
  /** How the interrupted run ended. */
  run: string;
  /** The result of the next run. */
  outcome: string;
  /** The duration of the next run. */
  seconds: string;
}

const columns = ["step", "when", "fault", "run", "outcome", "seconds"] as const;
const headings = ["step", "when", "fault", "interrupted run", "next `up`", "seconds"];

/** Formats the rows as the lines of a Markdown table. */
export function table(rows: Row[]): string[] {
  const line = (cells: string[]) => `| ${cells.join(" | ")} |`;
  const body = rows.map((row) => line(columns.map((name) => row[name])));
  return [line(headings), `|${"---|".repeat(headings.length)}`, ...body];
}
