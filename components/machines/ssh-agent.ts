import { spawnSync } from "node:child_process";
import type { Problem } from "../util/problems";

/** Returns the reason why the SSH agent cannot log in to any machine, or undefined if the agent has a key. */
export function agentFailure(): string | undefined {
  if (!process.env.SSH_AUTH_SOCK) return "no SSH agent is available (SSH_AUTH_SOCK is not set)";
  const { status, error } = spawnSync("ssh-add", ["-l"], { stdio: "ignore", timeout: 30_000 });
  if (error !== undefined) return `the SSH agent cannot be queried (${error.message})`;
  if (status === 0) return undefined;
  return status === 1 ? "the SSH agent has no keys" : "no SSH agent listens at SSH_AUTH_SOCK";
}

export const agentFix = "load the key into an SSH agent with 'ssh-add'";

/** Validates an omitted private key, which selects the SSH agent. `setKey` describes how to set the key instead. */
export function omittedKeyProblems(path: string, setKey: string): Problem[] {
  const failure = agentFailure();
  return failure === undefined ? [] : [{ path, message: `missing, and ${failure}; ${agentFix}, or ${setKey}` }];
}
