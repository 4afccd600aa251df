import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";

/** Environment variables that give bash a fake clock: only `sleep` advances $SECONDS. */
export const sleepClock = { BASH_ENV: join(__dirname, "clock.sh") };
/** Environment variables that keep the real clock. Use them if the script relies on timeout(1). */
export const wallClock = { BASH_ENV: "" };

/** A temporary directory for running bash, with fake binaries that come before the real binaries in PATH. */
export class Sandbox {
  /** The path of the sandbox directory. */
  readonly there = mkdtempSync(join(tmpdir(), "sandbox-"));
  /** The directories with the real binaries. */
  private path = process.env.PATH ?? "";

  /** `programs` maps a binary's name to the bash code that replaces it. In that code, `$there` is the sandbox. */
  constructor(programs: Record<string, string>) {
    for (const [name, lines] of Object.entries(programs))
      this.write(`bin/${name}`, `#!/bin/bash\nthere=${this.there}\n${lines}\n`, 0o755);
  }

  /** Writes a file. `path` is relative to the sandbox. */
  write(path: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(join(this.there, path)), { recursive: true });
    writeFileSync(join(this.there, path), text, { mode });
  }

  /** Removes these binaries from PATH, whether they are fake or real. */
  hide(names: string[]): void {
    const links = mkdtempSync(join(this.there, "path-"));
    const skipped = new Set(names);
    for (const directory of this.path.split(":").filter(existsSync))
      for (const name of readdirSync(directory)) {
        if (!skipped.has(name)) symlinkSync(resolve(directory, name), join(links, name));
        skipped.add(name);
      }
    for (const name of names) rmSync(join(this.there, "bin", name), { force: true });
    this.path = links;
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
      env: { ...process.env, PATH: `${join(this.there, "bin")}:${this.path}`, ...sleepClock, ...env },
    });
    return { status, stdout, stderr, read: (path: string) => this.read(path) };
  }
}
