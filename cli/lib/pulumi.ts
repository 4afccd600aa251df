import { runInTerminal, runTool } from "./process";
import { askSecret, isTerminal } from "./prompt";
import { findProject } from "./pulumi-project";
import { requirePulumiVersion } from "./pulumi-version";

interface PulumiOptions {
  /** The text for standard input. */
  input?: string;
  program?: string;
}

export class PulumiError extends Error {
  readonly #stdout: string;

  constructor(message: string, stdout: string) {
    super(message);
    this.#stdout = stdout;
  }

  /** Not a property, because the output may contain secrets and errors are logged with their properties. */
  readOutput(): string {
    return this.#stdout;
  }
}

/** Returns the binary for previews and updates. The lab sets the variable, because they need a wrapper there. */
export function updateProgram(): string {
  return process.env.KUBEADM_HA_PULUMI ?? "pulumi";
}

/**
 * Runs the Pulumi CLI and returns its output. It inherits the working directory and environment of this process. Pulumi
 * cannot prompt for a stack's passphrase while its streams are redirected, so this function prompts instead.
 *
 * The version check runs at the same time, because Pulumi starts slowly. Before a command's first call that changes
 * anything, await an earlier call or `requirePulumiVersion`.
 */
export async function pulumi(args: string[], { input = "", program = "pulumi" }: PulumiOptions = {}): Promise<string> {
  const output = run(program, args, input);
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
    return run(program, args, input);
  }
}

async function run(program: string, args: string[], input: string): Promise<string> {
  const { status, stdout, stderr } = await runTool(program, args, { input });
  if (status === 0) return `${stdout}`;
  if (isOutsideProject(args, stderr))
    throw new Error(
      `${process.cwd()} is not in a Pulumi project; change to your cluster's project, or create one with ` +
        "'kubeadm-ha init'. Without a project, you can run 'kubeadm-ha status --kubeconfig FILE'",
    );
  const message = `'pulumi ${args.join(" ")}' exited with status ${status}: ${stderr.replace(/^error: /, "")}`;
  throw new PulumiError(message, `${stdout}`);
}

/** Pulumi's own advice, `pulumi new`, would create an unrelated project. Its error depends on the backend. */
function isOutsideProject(args: string[], stderr: string): boolean {
  const lacksProject = /project file found|no stack selected|no current project|PULUMI_ACCESS_TOKEN/.test(stderr);
  return lacksProject && args[0] !== "whoami" && findProject(process.cwd()) === undefined;
}

/** Returns the arguments that select a stack. Without them, Pulumi uses the current stack. */
export function stackFlag(stack?: string): string[] {
  return stack === undefined ? [] : ["--stack", stack];
}

/** Runs a preview or an update with its output on the terminal. Returns whether it has succeeded. */
export function runUpdate(stack: string | undefined, ...args: string[]): boolean {
  return runInTerminal(updateProgram(), [...args, "--suppress-outputs", ...stackFlag(stack)]);
}
