import { spawn } from "node:child_process";
import { askSecret, isTerminal } from "./prompt";
import { requirePulumiVersion } from "./pulumi-version";

/**
 * Runs the Pulumi CLI and returns its output. It inherits the working directory and environment of this process. Pulumi
 * cannot prompt for a stack's passphrase while its streams are redirected, so this function prompts instead.
 *
 * The version check runs at the same time, because Pulumi starts slowly. Before a command's first call that changes
 * anything, await an earlier call or `requirePulumiVersion`.
 */
export async function pulumi(args: string[], input = ""): Promise<string> {
  const output = run(args, input);
  // Wait for both, so that the version is the reported error if an old Pulumi also rejects the arguments.
  await Promise.all([requirePulumiVersion(), output.catch(() => {})]);
  try {
    return await output;
  } catch (error) {
    if (!isTerminal() || !/passphrase must be set/.test((error as Error).message)) throw error;
    const passphrase = await askSecret("Passphrase that encrypts the stack's secrets: ");
    if (args[1] === "init" && passphrase !== (await askSecret("Repeat the passphrase: ")))
      throw new Error("the passphrases do not match");
    process.env.PULUMI_CONFIG_PASSPHRASE = passphrase;
    return run(args, input);
  }
}

function run(args: string[], input: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn("pulumi", args);
    child.stdin.on("error", () => {}).end(input);
    const [out, problems]: [Buffer[], Buffer[]] = [[], []];
    child.stdout.on("data", (part) => out.push(part));
    child.stderr.on("data", (part) => problems.push(part));
    child.once("error", () => reject(new Error("pulumi was not found in PATH; it is needed to access the stack")));
    child.once("close", (status) => {
      if (status === 0) return resolve(`${Buffer.concat(out)}`);
      const message = `${Buffer.concat(problems)}`.trim().replace(/^error: /, "");
      reject(new Error(`'pulumi ${args.join(" ")}' exited with status ${status}: ${message}`));
    });
  });
}
