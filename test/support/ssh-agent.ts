import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** Starts an ssh-agent with these private keys, and returns its socket. The agent stops when the test ends. */
export async function startAgent(...keys: string[]): Promise<string> {
  const socket = join(mkdtempSync(join(tmpdir(), "agent-")), "socket");
  const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: ["ignore", "pipe", "ignore"] });
  onTestFinished(() => void agent.kill());
  await once(agent.stdout, "data", { signal: AbortSignal.timeout(20_000) });
  const env = { ...process.env, SSH_AUTH_SOCK: socket };
  for (const input of keys) execFileSync("ssh-add", ["-q", "-"], { input, env, timeout: 20_000 });
  return socket;
}
