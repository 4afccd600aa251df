// The files that dist/ is built from, and whether it is up to date with them.

const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { join } = require("node:path");

const root = join(__dirname, "../..");
const stamp = join(root, "dist/.sources");
const folders = ["components", "cli", "plugin", "policies", "stacks/program", "lab/machines"];
const settings = ["index.ts", "package.json", "tsconfig.json", "tsconfig.build.json"];

/** The files below a folder, without hidden files, editor backups and installed packages. */
function filesIn(folder) {
  if (!fs.existsSync(folder)) return [];
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !/^\.|~$|^(node_modules|package-lock\.json)$/.test(name))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : join(folder, entry.name)));
}

/** The files that are compiled or copied. */
function sourceFiles() {
  return folders.flatMap((folder) => filesIn(join(root, folder)));
}

/** Hashes the contents of all source files. Modification times are not used, because `git checkout` changes them. */
function sourcesDigest() {
  const hash = createHash("sha256");
  for (const file of [...settings.map((name) => join(root, name)), ...filesIn(__dirname), ...sourceFiles()].sort())
    hash.update(`\0${file.slice(root.length)}\0`).update(fs.readFileSync(file));
  return hash.digest("hex");
}

function isUpToDate() {
  return fs.existsSync(stamp) && fs.readFileSync(stamp, "utf8") === sourcesDigest();
}

module.exports = { filesIn, isUpToDate, root, sourceFiles, sourcesDigest, stamp };
