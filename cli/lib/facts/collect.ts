// Collects facts from a machine. Each topic has a script in this folder, which prints one fact per line and then `end`.
// The scripts are not unpacked, so that they also work if the disk is full.

import { shellSources } from "../../../components/remote/sources";
import type { SshRoute } from "../../../components/remote/ssh-files";
import { type CommandResult, type OwnLogin, onMachine } from "../ssh/ssh";

/** The time limit of each topic, in seconds. It includes the login, which is slow on a busy machine. */
const limits = { errors: 5, files: 120, health: 45, node: 60, settings: 60 };

/** Runs the script of a topic. A failure is reported in the result, which may still have some facts. */
export function collect(
  login: SshRoute | OwnLogin,
  topic: keyof typeof limits,
  { args, limit = limits[topic] }: { args?: string[]; limit?: number } = {},
): Promise<CommandResult> {
  return onMachine(login, { text: standalone(`cli/lib/facts/${topic}.sh`), args, limit });
}

/** Returns a script in which each `load` line is replaced by the text of its libraries, which must load no others. */
export function standalone(script: string): string {
  const sources = shellSources(script);
  return sources[script].replaceAll(/^load (.*)/gm, (_, names: string) =>
    names
      .split(" ")
      .map((name) => sources[`${name}.sh`])
      .join(""),
  );
}

/** Parses lines that consist of a keyword and values. The result returns the values of each line with a keyword. */
export function factLines(text: string): (keyword: string) => string[][] {
  const lines = text.split("\n").map((line) => line.split(" "));
  return (keyword) => lines.filter(([first]) => first === keyword).map(([, ...values]) => values);
}

/** Decodes the lines `KEYWORD NAME BASE64`, and returns their texts by name. */
export function decodeFacts(text: string, keyword: string): Record<string, string> {
  return Object.fromEntries(
    factLines(text)(keyword).map(([name, base64 = ""]) => [name, `${Buffer.from(base64, "base64")}`]),
  );
}

/** Whether a script has run to its end. */
export function isComplete(text: string): boolean {
  return /^end$/m.test(text);
}
