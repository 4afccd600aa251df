import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { root } from "./place";

/** Compiles the stack program and the package once, for all test files that run them. */
export function setup(): void {
  execFileSync(process.execPath, [join(root, "tools/build/compile.js")], { stdio: "inherit" });
}
