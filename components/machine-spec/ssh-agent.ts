import { spawnSync } from "node:child_process";
import type { Problem } from "../util/problems";

/** The sockets of the agents that have a key. They are cached, because a stack and its cluster both validate logins. */
const usable = new Set<string>();

/** Returns the reason why the SSH agent cannot log in to any machine, or undefined if the agent has a key. */
export function agentFailure(): string | undefined {
  const socket = process.env.SSH_AUTH_SOCK;
  if (!socket) return "no SSH agent is available (SSH_AUTH_SOCK is not set)";
  if (usable.has(socket)) return undefined;
  const { status, error } = spawnSync("ssh-add", ["-l"], { stdio: "ignore", timeout: 30_000 });
  if (error !== undefined) return `the SSH agent cannot be queried (${error.message})`;
  if (status !== 0) return status === 1 ? "the SSH agent has no keys" : "no SSH agent listens at SSH_AUTH_SOCK";
  usable.add(socket);
  return undefined;
}

export const agentFix = "load the key into an SSH agent with 'ssh-add'";

/** Validates an omitted private key, which selects the SSH agent. `setKey` describes how to set the key instead. */
export function omittedKeyProblems(path: string, setKey: string): Problem[] {
  const failure = agentFailure();
  return failure === undefined ? [] : [{ path, message: `missing, and ${failure}; ${agentFix}, or ${setKey}` }];
}
