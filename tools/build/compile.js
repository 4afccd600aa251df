// Builds dist/ with tsc and a file copy, unless it is up to date.
//
//   node tools/build/compile.js [--package]    --package: also build the schema of the component package

const { execFileSync, spawnSync } = require("node:child_process");
const fs = require("node:fs");
const { dirname, join, relative } = require("node:path");
const { filesIn, isUpToDate, root, sourceFiles, sourcesDigest, stamp } = require("./sources");

const dist = join(root, "dist");
const schema = join(dist, "plugin/schema.json");
const manifest = join(dist, "plugin/package.json");

/**
 * Builds dist/ if it is out of date. If compilation fails, throws the compiler's messages and leaves dist/ unchanged.
 */
function build(asPackage = false) {
  if (!isUpToDate()) {
    // If dist/ already has the Pulumi plugin, rebuild its schema too. A program in another language may be using it.
    asPackage ||= fs.existsSync(manifest);
    compile();
  }
  if (asPackage && !fs.existsSync(schema))
    execFileSync(process.execPath, [join(__dirname, "plugin.js")], { stdio: ["ignore", "ignore", "inherit"] });
}

function compile() {
  // Hash the sources before compiling, so that an edit during this build causes another build.
  const digest = sourcesDigest();
  fs.mkdirSync(dist, { recursive: true });
  const out = fs.mkdtempSync(join(dist, ".build-"));
  try {
    tsc(out);
    require("./optional-properties").allowUndefined(filesIn(out).filter((file) => file.endsWith(".d.ts")));
    copyAssets(out);
    fs.rmSync(stamp, { force: true });
    install(out);
    fs.writeFileSync(stamp, digest);
  } finally {
    fs.rmSync(out, { recursive: true, force: true });
  }
}

function tsc(out) {
  if (!isInstalled("typescript")) throw new Error(`TypeScript is not installed: run 'npm ci' in ${root}`);
  // Without the optional peer dependencies, the code that uses them cannot be type-checked.
  const check = ["@pulumi/aws", "@pulumi/policy"].every(isInstalled) ? [] : ["--noCheck"];
  const args = [require.resolve("typescript/bin/tsc"), "--project", "tsconfig.build.json", "--outDir", out, ...check];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
  // Pulumi shows an error of this name without a stack trace.
  if (status !== 0) throw Object.assign(new Error(`${stdout}${stderr}`.trimEnd()), { name: "TSError" });
}

function isInstalled(name) {
  return require.resolve.paths(name).some((folder) => fs.existsSync(join(folder, name)));
}

function copyAssets(out) {
  for (const file of sourceFiles()) {
    // Skip TypeScript files and the plugin's build settings. plugin.js generates dist/plugin/package.json.
    if (/\.ts$|[\\/]plugin[\\/](tsconfig|package)\.json$/.test(file)) continue;
    const target = join(out, relative(root, file));
    fs.mkdirSync(dirname(target), { recursive: true });
    // Machines cannot run scripts that an editor saved with Windows line endings.
    fs.writeFileSync(target, fs.readFileSync(file, "utf8").replaceAll("\r\n", "\n"));
  }
}

/** Moves the new build into dist/ one file at a time, because another process may be reading dist/. */
function install(out) {
  const built = new Set(filesIn(out).map((file) => relative(out, file)));
  for (const file of built) {
    if (fs.readFileSync(join(out, file), "utf8").startsWith("#!")) fs.chmodSync(join(out, file), 0o755);
    fs.mkdirSync(dirname(join(dist, file)), { recursive: true });
    fs.renameSync(join(out, file), join(dist, file));
  }
  for (const file of filesIn(dist))
    if (!built.has(relative(dist, file)) && file !== manifest) fs.rmSync(file, { force: true });
}

module.exports = { build };
if (require.main === module) build(process.argv.includes("--package"));
