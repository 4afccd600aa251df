// The files of a new Pulumi project that runs kubeadm-ha's stack program.

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { addIgnoreRules, secretRules } from "../git-ignore";
import { privateDirectory } from "../private-directory";
import { runToolSync } from "../process";
import { exists } from "./config";

const project = {
  // The project's name is the prefix of the configuration keys, such as `kubeadm-ha:machines`.
  name: "kubeadm-ha",
  description: "A highly available Kubernetes cluster",
  runtime: { name: "nodejs", options: { typescript: false } },
  stackConfigDir: "stacks",
};

const program = `// Creates the cluster that is described in stacks/Pulumi.<stack>.yaml.
const { join } = require("node:path");
const stackProgram = require("kubeadm-ha/stack");

module.exports = () => stackProgram(join(__dirname, "stacks"));
`;

/** The root of this package, relative to the compiled file in dist/cli/lib/new-stack/. */
const root = join(__dirname, "../../../..");

/**
 * Returns the files that the current folder lacks to be such a project. Each content is computed on demand. Throws if
 * the folder has a different project, or if a file would be overwritten.
 */
export function missingProjectFiles({ aws = false } = {}): Record<string, () => string | Buffer> {
  if (exists("Pulumi.yaml")) {
    const { name, stackConfigDir } = parse(readFileSync("Pulumi.yaml", "utf8")) ?? {};
    if (name === project.name && stackConfigDir === project.stackConfigDir) return {};
    throw new Error(`Pulumi.yaml belongs to a different project ("${name}"); run this command in an empty folder`);
  }
  const installed = exists("package.json") && exists("node_modules/kubeadm-ha");
  const files = {
    "Pulumi.yaml": () => stringify(project),
    "index.js": () => program,
    ...(installed ? {} : { "package.json": () => manifest(aws), [tarball]: pack }),
  };
  const taken = [...Object.keys(files), "Pulumi.yml"].filter(exists);
  if (taken.length > 0)
    throw new Error(`this folder already has ${taken.join(", ")}; run this command in an empty folder`);
  return files;
}

/** The project gets its own copy of the package, because the package is not published. */
const tarball = "kubeadm-ha.tgz";

/** Creates or extends the .gitignore of the project in the current folder. */
export function completeGitignore(): void {
  // The usual .gitignore of a Node project has *.tgz, but `npm ci` needs the tarball.
  addIgnoreRules(".", ["node_modules/", ...secretRules, ...(exists(tarball) ? [`!/${tarball}`] : [])]);
}

function manifest(aws: boolean): string {
  // Use the installed SDK version, because a newer version may require a newer Node.
  const { version } = JSON.parse(readFileSync(require.resolve("@pulumi/pulumi/package.json"), "utf8"));
  const { devDependencies: tested } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const dependencies = {
    ...(aws && { "@pulumi/aws": tested["@pulumi/aws"] }),
    "@pulumi/pulumi": version,
    "kubeadm-ha": `file:${tarball}`,
  };
  return `${JSON.stringify({ name: "cluster", private: true, main: "index.js", dependencies }, undefined, 2)}\n`;
}

/** Packs a copy without scripts, because npm would otherwise try to build a package that has no sources. */
function pack(): Buffer {
  const copy = privateDirectory();
  const { scripts, ...own } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  for (const path of [...own.files, "LICENSE"].filter((each) => !each.startsWith("!")))
    cpSync(join(root, path), join(copy, path), { recursive: true });
  writeFileSync(join(copy, "package.json"), JSON.stringify(own, undefined, 2));
  const { status, stdout, stderr } = runToolSync("npm", ["pack", "--loglevel=error"], { cwd: copy, limit: 120 });
  if (status !== 0) throw new Error(`'npm pack' could not create ${tarball}: ${stderr}`);
  return readFileSync(join(copy, stdout.trim()));
}
