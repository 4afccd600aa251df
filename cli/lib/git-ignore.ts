// Keeps the files with secrets in a Pulumi project out of Git.

import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { say } from "./output";
import { runToolSync } from "./process";
import { findProject } from "./pulumi-project";

/** The files with secrets that the commands or the manual write. This repository's .gitignore has the same rules. */
export const secretRules = [
  "kubeconfig.yaml",
  "*.kubeconfig.yaml",
  // age keys and CA keys
  "*.key",
  // The SSH key in docs/aws.md
  "/key",
  "*Z-r*.tar.gz",
  "*.tar.gz.age",
  "backup.tar.gz",
  // The download folder of `backup --fetch`, which stays if the command is killed
  ".kubeadm-ha-*/",
  "/stacks/*/addons/*.secret.yaml",
];

/** Appends the rules that the .gitignore in `directory` lacks. A failure is only a warning. */
export function addIgnoreRules(directory: string, rules: string[]): void {
  const file = join(directory, ".gitignore");
  try {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    const lines = text.split(/\r?\n/);
    const missing = rules.filter((rule) => !lines.includes(rule));
    if (missing.length === 0) return;
    appendFileSync(file, `${lines.at(-1) === "" ? "" : "\n"}${missing.join("\n")}\n`);
    say(`Added ${missing.length === 1 ? missing[0] : `${missing.length} rules`} to ${file}.`);
  } catch (error) {
    say(`warning: cannot update ${file}: ${(error as Error).message}; do not commit keys, kubeconfigs or backups`);
  }
}

/** Makes Git ignore a file if it is in a Pulumi project. The project need not be a repository yet. */
export function ignoreInGit(file: string): void {
  const path = resolve(file);
  const project = findProject(dirname(path));
  if (project === undefined) return;
  const inProject = `/${relative(project, path)}`;
  if (isIgnored(project, `.${inProject}`)) return;
  const rule = secretRules.find((each) => matchesName(each, basename(path)));
  addIgnoreRules(project, [rule ?? inProject.replace(/[\\*?[ ]/g, "\\$&")]);
}

function isIgnored(project: string, path: string): boolean {
  try {
    return runToolSync("git", ["check-ignore", "--quiet", path], { cwd: project, limit: 10 }).status === 0;
  } catch {
    // Git is not installed, but the folder may become a repository later.
    return false;
  }
}

function matchesName(rule: string, name: string): boolean {
  return new RegExp(`^${rule.replaceAll(".", "\\.").replaceAll("*", ".*")}$`).test(name);
}
