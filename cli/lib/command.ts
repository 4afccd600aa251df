/** A subcommand of `kubeadm-ha`. */
export interface Command {
  /** A one-line description for the list of commands. */
  summary: string;
  /** The `--help` text: the syntax, the flags with their defaults, and the exit statuses. */
  usage: string;
  /**
   * Runs the command and returns its exit status. A thrown error is printed as `error: …` without a stack trace, and
   * the exit status is then 2. Its message should state what was found, what was expected and what to do.
   */
  run(args: string[]): Promise<number>;
}

/** Validates the flag `--output`. */
export function isJson(output = "text"): boolean {
  if (output !== "text" && output !== "json")
    throw new Error(`--output "${output}" is unknown; expected: text or json`);
  return output === "json";
}
