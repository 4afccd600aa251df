import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { root } from "./place";

/** Compiles the program of a stack and the package, once for all files that run them. */
export function setup(): void {
  execFileSync(process.execPath, [join(root, "tools/build/compile.js")], { stdio: "inherit" });
}
