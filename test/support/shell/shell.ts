import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Sandbox } from "./sandbox";

const loader = join(__dirname, "../../../components/shell/load.sh");

/** Options of {@link shell}. */
export interface ShellRun {
  /** Library names, as a script passes them to `load`. */
  libraries?: string[];
  /** The content of each input file, by name. */
  input?: Record<string, string>;
  /** Bash code that runs before the libraries are loaded. */
  before?: string;
  /** Maps a binary's name to bash code that runs instead of it. In that code, `$there` is the sandbox directory. */
  programs?: Record<string, string>;
  /** Additional environment variables. */
  env?: Record<string, string>;
}

/**
 * Runs bash code with the shell libraries loaded. Input, logs and machine state are in the sandbox directory `$there`,
 * so the test machine is not changed.
 */
export function shell(lines: string, { libraries = [], input = {}, before = "", programs = {}, env = {} }: ShellRun) {
  const sandbox = new Sandbox(programs);
  const { there } = sandbox;
  for (const directory of ["input", "work", "state"]) mkdirSync(join(there, directory));
  for (const [path, text] of Object.entries(input)) sandbox.write(`input/${path}`, text);
  const script = `set -euo pipefail
. ${loader}
there=${there} INPUT=${there}/input STATE=${there}/state LOGS=${there}/logs WORK=${there}/work
${before}
load ${libraries.join(" ")}
${lines}
`;
  return { there, ...sandbox.run(["-c", script], { env, timeout: 30_000 }) };
}
