import { spawn } from "node:child_process";
import { withoutSecrets } from "../components/util/problems";

export interface ToolResult {
  status: number | null;
  stdout: Buffer;
  stderr: string;
  /** The last line of standard error. */
  error: string;
}

const packages: Record<string, string> = {
  "age-keygen": "'apt-get install age', 'dnf install age' or 'brew install age'",
  skopeo: "'apt-get install skopeo', 'dnf install skopeo' or 'brew install skopeo'",
};

/** Runs an installed binary. Throws only if it cannot be started. */
export function runTool(
  name: string,
  args: string[],
  input = "",
  env: NodeJS.ProcessEnv = process.env,
): Promise<ToolResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, args, { env });
    child.stdin.on("error", () => {}).end(input);
    const [out, errors]: Buffer[][] = [[], []];
    child.stdout.on("data", (part) => out.push(part));
    child.stderr.on("data", (part) => errors.push(part));
    child.once("error", () =>
      reject(new Error(`${name} was not found in PATH; install it with ${packages[name] ?? "your package manager"}`)),
    );
    child.once("close", (status) => {
      const stderr = withoutSecrets(`${Buffer.concat(errors)}`.trim());
      resolve({ status, stdout: Buffer.concat(out), stderr, error: stderr.replace(/^.*\n/s, "") });
    });
  });
}

/** Calls `report` every 10 s until `work` has finished. */
export function withProgress<T>(work: Promise<T>, report: () => void): Promise<T> {
  const timer = setInterval(report, 10_000);
  return work.finally(() => clearInterval(timer));
}
