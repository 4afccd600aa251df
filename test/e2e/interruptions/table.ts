/** The result of interrupting `pulumi up` with one fault. */
export interface Row {
  /** The operation that was interrupted, such as a join. */
  step: string;
  /** How far the interrupted operation had progressed. */
  when: string;
  fault: string;
  /** How the interrupted `pulumi up` ended. */
  run: string;
  /** The result of the next `pulumi up`. */
  outcome: string;
  /** The duration of the next `pulumi up`. */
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
