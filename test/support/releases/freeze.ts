// Writes the generated fixtures of a release. test/fixtures/releases/README.md has the procedure.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { z } from "zod";
import { newAuthority } from "../authority";
import { defaults, type Result, Site } from "../cloud/site";
import type { Any } from "../model";
import { type YesMachine, YesMachines } from "../pulumi/yes-machines";
import { newSshKey } from "../ssh-key";
import { commandCases } from "./command-cases";
import { runCommandCases } from "./command-results";
import { machineNames, stepIds } from "./machine-names";
import { publicNames } from "./public-names";
import { fixturePath, type ProgramKind, ReleaseProject, releases, type StackFixture } from "./releases";

const [version, checkout] = [process.argv[2], resolve(process.argv[3])];

/** Writes a fixture file. Fails if the file exists, because the fixtures of a release must never change. */
function write(name: string, content: string | Buffer): void {
  writeFileSync(fixturePath(version, name), content, { flag: "wx" });
}

function writeJson(name: string, value: unknown): void {
  // A Pulumi state repeats the same scripts for each machine. Use Brotli, because gzip's window is too small to find
  // these repetitions.
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 };
  write(`${name}.json.br`, brotliCompressSync(JSON.stringify(value), { params }));
}

/** Removes the source positions, because they contain local file paths. Pulumi uses them only in messages. */
function withoutPositions(state: Any): Any {
  for (const resource of state.deployment.resources) {
    delete resource.sourcePosition;
    delete resource.stackTrace;
  }
  return state;
}

async function configOf(program: ProgramKind, machines: YesMachine[]): Promise<Any> {
  const named = (prefix: string): YesMachine[] => machines.filter(({ name }) => name.startsWith(prefix));
  const lists = { controlPlanes: named("cp-"), loadBalancers: named("lb-") };
  const sshPrivateKey = newSshKey().private;
  if (program === "library") {
    const frontProxyCa = await newAuthority({ name: "CN=front-proxy-ca", days: 36_500 });
    return { ...lists, etcd: named("etcd-"), workers: named("worker-"), frontProxyCa, sshPrivateKey };
  }
  const pool = { name: "general", labels: { disk: "ssd" }, machines: named("worker-") };
  return {
    machines: { source: "static", ...lists, workerPools: [pool] },
    cluster: { kubernetesVersion: "1.36.3", loadBalancer: { virtualAddress: "10.0.0.9" } },
    sshPrivateKey,
  };
}

/** Creates a stack with the release's code. Each fixture has its own port, so that tests can use several at once. */
async function freezeStack(name: string, program: ProgramKind, port: number, keyComment: string = ""): Promise<void> {
  const hostKey = newSshKey();
  const servers = new YesMachines(hostKey);
  const project = await ReleaseProject.create(version, program, checkout);
  // The sample program writes the host keys of its VMs into its folder.
  servers.readHostKeys = (machine) => {
    const files = ["host", "final"].map((key) => join(project.consumer.directory, `sample/vms-${machine}-${key}-key`));
    return files.every(existsSync) ? files.map((file) => readFileSync(file, "utf8")) : [hostKey.private];
  };
  try {
    const etcd = program === "library" ? ["etcd-1", "etcd-2", "etcd-3"] : [];
    const machines: YesMachine[] = [];
    for (const [i, machine] of ["lb-1", "lb-2", "cp-1", "cp-2", "cp-3", "worker-1", ...etcd].entries())
      machines.push({ ...(await servers.start(machine, 200 + i, port)), hostKey: `${hostKey.public}${keyComment}` });
    const config = await configOf(program, machines);
    project.configure(config);
    await project.pulumi("stack", "init");
    await project.pulumi("up", "--yes", "--skip-preview");
    const state = withoutPositions(JSON.parse(await project.pulumi("stack", "export", "--show-secrets")));
    writeJson(name, { program, config, machines, hostKey, state } satisfies StackFixture);
  } finally {
    servers.stop();
    project.consumer.end();
  }
}

/**
 * Reads an exported Pulumi state from standard input, and saves its CAs and keys as a fixture. The other resources are
 * dropped, because they describe local containers.
 */
function freezeBackupKeys(): void {
  const all: Any[] = JSON.parse(readFileSync(0, "utf8")).deployment.resources;
  const cluster = all.find(({ type }) => type === "kubeadm-ha:index:KubeadmCluster");
  const kept = all.filter(({ urn }) => /:(Stack|providers:tls|KubeadmCluster)::|:(Pki|EncryptionKeys)[$:]/.test(urn));
  const resources = kept.map(({ urn, type, custom, id, parent, provider, inputs, outputs }) => ({
    ...{ urn, type, custom, id, parent, provider },
    ...(custom ? { inputs, outputs } : {}),
  }));
  const { kubernetesVersion } = cluster.inputs;
  writeJson("backup-keys", { stack: cluster.urn.split("::").pop(), kubernetesVersion, resources });
}

/**
 * Freezes a stack on the fake cloud after a resize and three replacements, and again after a blocked destroy. Uses the
 * build of this checkout.
 */
async function freezeCloud(name: "vms" | "aws", port: number): Promise<void> {
  const settings = { ...defaults, aws: name === "aws" };
  const site = await Site.open(
    { settings, vms: [], bastion: { key: newSshKey(), port } },
    `releases/${version}/cloud.js`,
  );
  const save = async (file: string): Promise<void> => {
    const saved = await site.save();
    writeJson(file, { ...saved, state: withoutPositions(saved.state) });
  };
  const succeed = async (result: Promise<Result>): Promise<void> => {
    const { status, output } = await result;
    if (status !== 0) throw new Error(output);
  };
  try {
    await succeed(site.up());
    site.edit({ size: "m6i.xlarge" });
    await succeed(site.up());
    for (const machine of ["cp-2", "cp-3", "w-1"]) await succeed(site.up(...site.replacing(machine)));
    await save(name);
    // To find what it must keep, Pulumi 3.260 visits every path of the dependency graph. AWS has too many.
    if (name === "aws") return;
    await succeed(site.pulumi("destroy", "--yes", "--skip-preview", "--exclude-protected"));
    await save(`${name}-after-destroy`);
  } finally {
    site.end();
  }
}

/** Records the exit codes and JSON fields. Fails if no case ends with an exit code that the release documents. */
async function freezeCommands(): Promise<void> {
  const exists = ({ since = "0.5" }): boolean => since.localeCompare(version, "en", { numeric: true }) <= 0;
  const names = Object.keys(commandCases).filter((name) => exists(commandCases[name]));
  const results = await runCommandCases(checkout, names);
  const reference = readFileSync(join(checkout, "docs/reference/commands.md"), "utf8");
  const sections = [...reference.matchAll(/^## (.+)[\s\S]*?^Exit status: (.*)/gm)];
  const commandOf = (name: string): string | undefined =>
    sections.map(([, command]) => command).findLast((each) => `${commandCases[name].line} `.startsWith(`${each} `));
  const seen = names.map((name) => `${commandOf(name)} ${results.get(name).status}`);
  const documented = sections.flatMap(([, command, text]) => text.match(/\b\d\b/g).map((code) => `${command} ${code}`));
  const missing = documented.filter((each) => !seen.includes(each));
  if (missing.length > 0) throw new Error(`command-cases.ts has no case for these exit codes: ${missing.join(", ")}`);
  write("command-results.txt", `${names.flatMap((name) => results.get(name).facts).join("\n")}\n`);
}

async function main(): Promise<void> {
  if (process.argv[3] === "--backup-keys") return freezeBackupKeys();
  if (process.argv[4] === "--commands") return freezeCommands();
  const port = 22_000 + 10 * releases.indexOf(version);
  if (process.argv[3] === "--cloud") return freezeCloud("vms", port + 3).then(() => freezeCloud("aws", port + 4));
  await freezeCommands();
  write("names.txt", `${(await publicNames(checkout)).join("\n")}\n`);
  write("machine-names.txt", `${machineNames(checkout).join("\n")}\n`);
  write("step-ids.txt", `${stepIds().join("\n")}\n`);
  const { configSchema } = require(join(checkout, "dist/stacks/program/schema.js"));
  writeJson("configuration-schema", z.toJSONSchema(configSchema, { io: "input" }));
  const packageSchema = join(checkout, "dist/plugin/schema.json");
  if (existsSync(packageSchema)) writeJson("package-schema", JSON.parse(readFileSync(packageSchema, "utf8")));
  await freezeStack("stack", "clone", port);
  // Only 0.1 made the comment of a host key part of the instance ID.
  if (version === "0.1") await freezeStack("stack-key-comments", "clone", port + 1, " root@host");
  await freezeStack("library", "library", port + 2);
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
