import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** Environment in which only `sleep` advances the clock of bash. */
const sleepClock = { BASH_ENV: join(__dirname, "clock.sh") };
/** Environment for a script that measures a command under timeout(1), which uses real time. */
export const wallClock = { BASH_ENV: "" };

/** A temporary directory for running bash, with stand-ins that take precedence over the real binaries. */
export class Sandbox {
  /** The path of the sandbox directory. */
  readonly there = mkdtempSync(join(tmpdir(), "sandbox-"));

  /** `programs` maps binary names to bash stand-ins. In them, `$there` is the sandbox directory. */
  constructor(programs: Record<string, string>) {
    for (const [name, lines] of Object.entries(programs))
      this.write(`bin/${name}`, `#!/bin/bash\nthere=${this.there}\n${lines}\n`, 0o755);
  }

  /** Writes a file. `path` is relative to the sandbox. */
  write(path: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(join(this.there, path)), { recursive: true });
    writeFileSync(join(this.there, path), text, { mode });
  }

  /** Reads a file. Returns "" if the file does not exist. */
  read(path: string): string {
    try {
      return readFileSync(join(this.there, path), "utf8");
    } catch (error) {
      // A separate existence check would race with a process that deletes the file.
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
      throw error;
    }
  }

  /** Runs bash for at most `timeout` milliseconds. Uses {@link sleepClock} unless `env` overrides it. */
  run(
    words: string[],
    { input, env = {}, timeout }: { input?: string; env?: Record<string, string>; timeout: number },
  ) {
    const { status, stdout, stderr } = spawnSync("bash", words, {
      input,
      encoding: "utf8",
      timeout,
      env: { ...process.env, PATH: `${join(this.there, "bin")}:${process.env.PATH}`, ...sleepClock, ...env },
    });
    return { status, stdout, stderr, read: (path: string) => this.read(path) };
  }
}
