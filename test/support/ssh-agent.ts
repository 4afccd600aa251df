import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** An ssh-agent that runs from `start` until `stop`. */
export class SshAgent {
  readonly socket = join(mkdtempSync(join(tmpdir(), "agent-")), "socket");
  private process?: ChildProcess;

  /** Starts the agent if necessary, and adds these private keys. */
  async start(...keys: string[]): Promise<void> {
    if (this.process === undefined) {
      this.process = spawn("ssh-agent", ["-D", "-a", this.socket], { stdio: ["ignore", "pipe", "ignore"] });
      await once(this.process.stdout, "data", { signal: AbortSignal.timeout(20_000) });
    }
    const env = { ...process.env, SSH_AUTH_SOCK: this.socket };
    for (const input of keys) execFileSync("ssh-add", ["-q", "-"], { input, env, timeout: 20_000 });
  }

  stop(): void {
    this.process?.kill();
  }
}

/** Starts an ssh-agent with these private keys, and returns its socket. The agent stops when the test ends. */
export async function startAgent(...keys: string[]): Promise<string> {
  const agent = new SshAgent();
  onTestFinished(() => agent.stop());
  await agent.start(...keys);
  return agent.socket;
}
