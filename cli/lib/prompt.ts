import { createInterface } from "node:readline";

export function isTerminal(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true;
}

/** Asks a question on the terminal. Any answer other than "yes" or "y" declines. */
export async function confirm(question: string): Promise<boolean> {
  return /^y(es)?$/i.test((await readLine(`${question} [yes/no] `, true)).trim());
}

/** Asks for a line of text. Without a terminal, it reads standard input, and returns "" if that is empty. */
export async function askLine(question: string): Promise<string> {
  if (isTerminal()) return readLine(question, true);
  process.stderr.write(`${question.trimEnd()}\n`);
  const lines = createInterface({ input: process.stdin });
  const { value = "" } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value;
}

/** Reads a line from the terminal without showing it. */
export async function askSecret(prompt: string): Promise<string> {
  const answer = readLine("", false);
  process.stderr.write(prompt);
  return answer.finally(() => process.stderr.write("\n"));
}

function readLine(prompt: string, echo: boolean): Promise<string> {
  const lines = createInterface({ input: process.stdin, output: echo ? process.stderr : undefined, terminal: true });
  return new Promise((resolve, reject) => {
    // Ctrl-C and Ctrl-D close the input without an answer.
    lines.once("close", () => reject(new Error("canceled")));
    lines.question(prompt, (answer) => {
      resolve(answer);
      lines.close();
    });
  });
}
