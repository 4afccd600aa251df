import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { shellSources } from "../../../components/remote/sources";
import { Sandbox } from "./sandbox";

/** Matches the leading slash of absolute system paths in scripts, but not a slash inside a longer path. */
const paths = /(?<![\w$}.*\])])\/(?=(?:etc|opt|proc|run|sys|usr\/local|var)\/)/g;

const filters = ["iptables", "ip6tables"].flatMap((name) => [name, `${name}-nft`, `${name}-legacy`]);
/** Binaries that would inspect or change the real computer. Fakes replace them, and log each call to `calls`. */
const systemBinaries = [
  ...["systemctl", "ctr", "ip", "tc", "nft", "umount", "ipset", "ipvsadm", "apt-get", "apt-mark", "dpkg", "sysctl"],
  ...filters.flatMap((name) => [`${name}-save`, `${name}-restore`]),
];
const standIn = (name: string) => `echo "${name} $*" >>$there/calls`;

/**
 * A fake machine for scripts that delete files. The system paths in the scripts are rewritten to point below `root`, in
 * a sandbox.
 */
export class Elsewhere {
  /** The directory that the scripts see as `/`. */
  readonly root: string;
  private readonly sandbox: Sandbox;

  /**
   * `programs` maps a binary's name to bash code that runs instead of the binary. In that code, `$there` is the sandbox
   * directory, and `$there/root` is the root directory of the fake machine.
   */
  constructor(programs: Record<string, string> = {}) {
    const all = Object.fromEntries(systemBinaries.map((name) => [name, standIn(name)]));
    all.ip += '\n[ "$1 $2" != "netns delete" ] || rm -f "$there/root/run/netns/$3"';
    for (const [name, lines] of Object.entries(programs)) all[name] = `${standIn(name)}\n${lines}`;
    this.sandbox = new Sandbox(all);
    this.root = join(this.sandbox.there, "root");
    this.write("/proc/self/mountinfo", "");
  }

  /** Writes a file on the fake machine. */
  write(path: string, text: string, mode?: number): void {
    this.sandbox.write(join("root", path), text, mode);
  }

  /** Reads a file of the fake machine. Returns "" if the file does not exist. */
  content(path: string): string {
    return this.sandbox.read(join("root", path));
  }

  /** Creates a directory on the fake machine. */
  mkdir(path: string): void {
    mkdirSync(join(this.root, path), { recursive: true });
  }

  /** Creates a symlink on the fake machine. */
  link(path: string, target: string): void {
    this.mkdir(dirname(path));
    symlinkSync(join(this.root, target), join(this.root, path));
  }

  /** Removes these binaries from the fake machine's PATH. */
  hide(binaries: string[]): void {
    this.sandbox.hide(binaries);
  }

  /** Removes a file or directory from the fake machine. */
  remove(path: string): void {
    rmSync(join(this.root, path), { recursive: true, force: true });
  }

  /** Writes an input file for the script under test. */
  input(path: string, text: string): void {
    this.sandbox.write(join("step/input", path), text);
  }

  /** Writes a file in the sandbox for the fake binaries to read. */
  note(path: string, text: string): void {
    this.sandbox.write(path, text);
  }

  /** Reads a file in the sandbox. */
  read(path: string): string {
    return this.sandbox.read(path);
  }

  /** Lists each file of the fake machine with its mode and first 80 characters, and each symlink with its target. */
  files(): string[] {
    return this.below("").flatMap((path) => {
      const file = join(this.root, path);
      const stat = lstatSync(file);
      if (stat.isSymbolicLink()) return `/${path} -> ${readlinkSync(file)}`;
      const begin = () => readFileSync(file, "utf8").slice(0, 80).replaceAll("\n", "|");
      return stat.isFile() ? `/${path} ${(stat.mode & 0o777).toString(8)} ${begin()}` : [];
    });
  }

  /** Lists a directory of the fake machine recursively, including subdirectories. */
  below(path: string): string[] {
    const directory = join(this.root, path);
    return existsSync(directory) ? (readdirSync(directory, { recursive: true }) as string[]).sort() : [];
  }

  /** Runs bash code with the given shell libraries loaded. */
  run(libraries: string[], lines: string) {
    for (const library of ["shell/load", ...libraries])
      for (const [path, text] of Object.entries(shellSources(`${library}.sh`)))
        this.sandbox.write(join("step", path), this.moved(text));
    const { there } = this.sandbox;
    const script = `set -euo pipefail\n. ${there}/step/shell/load.sh\nmkdir -p "$INPUT"\nload ${libraries.join(" ")}\n`;
    return this.sandbox.run(["-c", `${script}${this.moved(lines)}\n`], { timeout: 60_000 });
  }

  /** Runs a script from components/ on the fake machine. */
  step(script: string, args: string[], env: Record<string, string> = {}) {
    for (const [path, text] of Object.entries({ ...shellSources("shell/load.sh"), ...shellSources(script) }))
      this.sandbox.write(join("step", path), this.moved(text));
    return this.sandbox.run([join(this.sandbox.there, "step", script), ...args], { timeout: 60_000, env });
  }

  /** Like `step`, but runs bash code instead of the script's `main`. The script may also be a library. */
  runInside(script: string, lines: string) {
    const sources = { ...shellSources("shell/load.sh"), ...shellSources(script) };
    sources[script] = sources[script].replace(/^main "\$@".*$/m, "");
    for (const [path, text] of Object.entries(sources)) this.sandbox.write(join("step", path), this.moved(text));
    const step = join(this.sandbox.there, "step");
    const code = `set -euo pipefail\n. ${step}/shell/load.sh\n. "$0"\n${this.moved(lines)}\n`;
    return this.sandbox.run(["-c", code, join(step, script)], { timeout: 60_000 });
  }

  private moved(text: string): string {
    return text.replace(paths, `${this.root}/`);
  }
}
