/** One verb of `kubeadm-ha`. */
export interface Command {
  /** What it does, in a line of the list of verbs. */
  summary: string;
  /** What `--help` prints: how it is called, its flags with their defaults, what its exit status means. */
  usage: string;
  /**
   * Does it, and gives the exit status. What is thrown is printed as `error: …` without a stack, and ends with 2: a
   * message says what was found, what was expected and what to do.
   */
  run(args: string[]): Promise<number>;
}
