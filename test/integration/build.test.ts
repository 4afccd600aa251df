import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import tsconfig from "../../tsconfig.json";
import { root } from "../support/place";

let clone: string;

// Create a minimal copy of the repository, with the real build tools and a tiny Pulumi program.
beforeEach(() => {
  clone = mkdtempSync(join(tmpdir(), "build-"));
  for (const file of ["tools/build", "components/util/stale-build.ts", "tsconfig.build.json"])
    cpSync(join(root, file), join(clone, file), { recursive: true });
  // The tiny program needs neither the DOM's types nor those of other packages, which take long to load.
  const compilerOptions = { ...tsconfig.compilerOptions, lib: ["es2022"], types: ["node"] };
  write("tsconfig.json", JSON.stringify({ ...tsconfig, compilerOptions }));
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
  write("package.json", "{}");
  write("components/words.ts", 'export const word: string = "first";\n');
  write("components/step.sh", "true\n");
  write("index.ts", 'import { word } from "./components/words";\nprocess.stdout.write(word);\n');
});

afterEach(() => rmSync(clone, { recursive: true, force: true }));

function write(file: string, text: string): void {
  mkdirSync(join(clone, dirname(file)), { recursive: true });
  writeFileSync(join(clone, file), text);
}

/** Runs the program in the same way as Pulumi does. */
function start(...options: string[]) {
  const args = [...options, "tools/build/start.js"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: clone, encoding: "utf8" });
  return { status, stdout, stderr };
}

const dist = (file: string) => readFileSync(join(clone, "dist", file), "utf8");

test("compiles a fresh clone on its first run, and needs the compiler again only after an edit", () => {
  expect(start()).toEqual({ status: 0, stdout: "first", stderr: "" });
  expect(existsSync(join(clone, "dist/components/words.d.ts"))).toBe(true);
  expect(dist("components/words.js")).not.toContain("sourceMappingURL");

  const modules = join(clone, "node_modules");
  rmSync(modules);
  expect(start()).toMatchObject({ status: 0, stdout: "first" });
  symlinkSync(join(root, "node_modules"), modules);

  write("components/words.ts", 'export const word: string = "second";\n');
  expect(start()).toEqual({ status: 0, stdout: "second", stderr: "" });
});

test("updates dist/ after a script is changed, a file is added and a file is deleted", () => {
  start();
  write("components/step.sh", "false\n");
  write("components/more.ts", 'export const word = "third";\n');
  write("index.ts", 'import { word } from "./components/more";\nprocess.stdout.write(word);\n');
  rmSync(join(clone, "components/words.ts"));
  expect(start()).toEqual({ status: 0, stdout: "third", stderr: "" });
  expect(dist("components/step.sh")).toBe("false\n");
  expect(existsSync(join(clone, "dist/components/words.js"))).toBe(false);
});

test("removes a deleted script, skips editor swap files, and copies a restored script with LF line endings", () => {
  start();
  rmSync(join(clone, "components/step.sh"));
  write("components/.step.sh.swp", "an editor's");
  start();
  expect(existsSync(join(clone, "dist/components/step.sh"))).toBe(false);
  expect(existsSync(join(clone, "dist/components/.step.sh.swp"))).toBe(false);
  write("components/step.sh", "true\r\nfalse\r\n");
  start();
  expect(dist("components/step.sh")).toBe("true\nfalse\n");
});

test("a linked package refuses to run until its edits are built, and a published one needs no sources", () => {
  const load = (folder: string) => {
    const { stdout, stderr } = spawnSync(process.execPath, ["-p", 'require("./dist/components").word'], {
      cwd: folder,
    });
    return `${stdout}${stderr}`;
  };
  const entry = 'import { refuseStaleBuild } from "./util/stale-build";\nrefuseStaleBuild();\n';
  write("components/index.ts", `${entry}export const word = "first";\n`);
  write("cli/main.ts", '\uFEFF#!/usr/bin/env node\nconsole.log("command");\n');
  start();
  expect(load(clone)).toBe("first\n");
  expect(execFileSync(join(clone, "dist/cli/main.js"), { encoding: "utf8" })).toBe("command\n");
  cpSync(join(clone, "dist"), join(clone, "published/dist"), { recursive: true });
  write("components/index.ts", `${entry}export const word = "second";\n`);
  expect(load(clone)).toContain(`run 'npm run build' in ${clone}`);
  expect(load(join(clone, "published"))).toBe("first\n");
  start();
  expect(load(clone)).toBe("second\n");
});

test("an optional property accepts undefined under exactOptionalPropertyTypes", () => {
  write("components/args.ts", "export interface Args { a?: { b?: string }; f?: () => string; c: number }\n");
  start();
  expect(dist("components/args.d.ts").replaceAll(/\s+/g, " ")).toContain(
    "a?: { b?: string | undefined; } | undefined; f?: ( () => string) | undefined; c: number;",
  );
});

test("a type error fails every run, is reported with its location, and leaves dist/ unchanged", () => {
  start();
  write("components/words.ts", 'export const word: string = 5;\nexport const other = "x";\n');
  for (const { status, stdout, stderr } of [start(), start()]) {
    expect(status).not.toBe(0);
    expect(stdout).toBe("");
    expect(stderr).toContain("components/words.ts(1,14): error TS2322: Type 'number' is not assignable");
  }
  expect(dist("components/words.js")).toContain('"first"');
});

test("builds without the optional packages @pulumi/aws and @pulumi/policy", () => {
  const modules = join(clone, "node_modules");
  rmSync(modules);
  for (const name of ["typescript", "@types/node", "undici-types"]) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(join(root, "node_modules", name), join(modules, name));
  }
  write("components/machines/aws/aws.ts", 'import * as ec2 from "@pulumi/aws/ec2";\nexport const vpc = ec2.Vpc;\n');
  write("policies/index.ts", 'import { PolicyPack } from "@pulumi/policy";\nnew PolicyPack("x", { policies: [] });\n');
  expect(start()).toEqual({ status: 0, stdout: "first", stderr: "" });
});

test("the program runs with the runtime's own Error and module cache", () => {
  const checks =
    "[new Error().constructor === Error, /index\\.js:\\d+/.test(String(new Error().stack)), " +
    "Object.values(require.cache).every((module) => module?.filename)]";
  write("index.ts", `process.stdout.write(String(${checks}));\n`);
  expect(start().stdout).toBe("true,true,true");
});

test("a stack trace through Pulumi's SDK can be printed in color", () => {
  write(
    "index.ts",
    `import { inspect } from "node:util";
     import * as pulumi from "@pulumi/pulumi";
     pulumi.output(1).apply(() => process.stdout.write(inspect(new Error("refused"), { colors: true })));`,
  );
  expect(start("--require", "source-map-support/register").stdout).toMatch(/refused.*\boutput\.ts:\d+/s);
});
