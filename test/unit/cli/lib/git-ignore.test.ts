import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { withEncryptedBackups } from "../../../../cli/init/backup-key";
import { writePrivate } from "../../../../cli/lib/kubeconfig/file";
import { saveStack } from "../../../../cli/lib/new-stack/new-stack";
import { hostList, startCannedMachines } from "../../../support/canned-machines";
import { runCli } from "../../../support/cli";
import { filesLike, textOf } from "../../../support/docs";
import { root } from "../../../support/place";
import { Sandbox } from "../../../support/shell/sandbox";

const archive = "cp-1-20261227T002746Z-r2445.tar.gz";
/** The names that the commands and the manual give to files with secrets. */
const secret = [
  ...["kubeconfig.yaml", "deployer.kubeconfig.yaml", "backup.key", "kubeadm-ha-prod-backup.key", "ca.key", "key"],
  ...[archive, `${archive}.age`, `.kubeadm-ha-x1Y2z3/${archive}.partial`, "backup.tar.gz", "backup.tar.gz.age"],
  ...[`stacks/${archive}`, "stacks/prod/addons/dns.secret.yaml"],
];
const committed = [
  ...["Pulumi.yaml", "index.js", "package.json", "package-lock.json", "kubeadm-ha.tgz", ".gitignore"],
  ...["stacks/Pulumi.prod.yaml", "stacks/prod/machines.yaml", "stacks/prod/addons/dns.yaml", "stacks/cilium.yaml"],
];

const start = process.cwd();
let sandbox: Sandbox;
const rules = (): string => sandbox.read("project/.gitignore");
const write = (file: string, text: string): void => sandbox.write(`project/${file}`, text);
const gitInit = (): Buffer => execFileSync("git", ["init", "--quiet"], { timeout: 60_000 });

function ignored(files: string[]): string[] {
  gitInit();
  const { stdout } = spawnSync("git", ["check-ignore", "--", ...files], { encoding: "utf8", timeout: 60_000 });
  return stdout.split("\n").filter(Boolean);
}

beforeEach(() => {
  sandbox = new Sandbox({
    pulumi: '[ "$*" != "stack init --stack broken" ]',
    rclone: `case "$*" in *lsjson*) echo '[{"Name": "${archive}", "Size": 1}]' ;; *copyto*) echo data >"\${@: -1}" ;; esac`,
  });
  mkdirSync(`${sandbox.there}/project`);
  process.chdir(`${sandbox.there}/project`);
  vi.stubEnv("PATH", `${sandbox.there}/bin:${process.env.PATH}`);
  // The developer's global ignore rules must not apply.
  vi.stubEnv("HOME", sandbox.there);
  vi.stubEnv("XDG_CONFIG_HOME", sandbox.there);
  for (const stream of [process.stdout, process.stderr]) vi.spyOn(stream, "write").mockReturnValue(true);
});
afterEach(() => {
  process.chdir(start);
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(sandbox.there, { recursive: true });
});

function createStack(name = "prod"): Promise<void> {
  return saveStack({ name, config: { machines: {}, cluster: {} }, sshKeys: {} });
}

describe("a clone", () => {
  beforeEach(() => {
    for (const file of [".gitignore", "Pulumi.yaml"]) write(file, textOf(file));
  });

  test("ignores the secrets, but no source file or fixture", () => {
    const fixtures = secret.map((file) => `test/fixtures/releases/9.9/${file}`);
    expect(ignored([...secret, ...committed, ...fixtures, ...filesLike("*")])).toEqual(secret);
  });

  test("needs no new rule for a new stack", async () => {
    await createStack();
    expect(rules()).toBe(textOf(".gitignore"));
  });
});

describe("a project from init", () => {
  beforeEach(() => {
    // With an installed package, `init` does not need a build to pack.
    write("package.json", "{}");
    write("kubeadm-ha.tgz", "");
    mkdirSync("node_modules");
    symlinkSync(root, "node_modules/kubeadm-ha");
  });

  test.each([
    ["no .gitignore", undefined, []],
    ["a .gitignore without a final line break", "*.log", ["debug.log"]],
    ["a .gitignore with CRLF", "*.log\r\n*.key\r\n", ["debug.log"]],
    ["a .gitignore that has *.tgz", "*.tgz\n", ["other.tgz"]],
  ])("in a folder with %s ignores the secrets, but not the project", async (_, text, own) => {
    if (text !== undefined) write(".gitignore", text);
    await createStack();
    const expected = [...secret, "node_modules", ...own];
    expect(ignored([...expected, ...committed])).toEqual(expected);
    expect(rules().startsWith(text ?? "")).toBe(true);
  });

  test("ignores a backup key of any name, which init creates before the project", async () => {
    const machines = hostList(await startCannedMachines(3, sandbox));
    expect(await runCli("init", `--ssh=${machines}`, "--virtual-ip=192.0.2.10", "--backup-key=age.txt")).toBe(0);
    expect(ignored(["age.txt", ...committed])).toEqual(["age.txt"]);
  });

  test("gets the missing rules with its next stack, and only once", async () => {
    write("Pulumi.yaml", textOf("Pulumi.yaml"));
    write(".gitignore", "node_modules/\nkubeconfig.yaml\n*.kubeconfig.yaml\n");
    await createStack("second");
    const before = rules();
    await createStack("third");
    expect([ignored(secret), rules()]).toEqual([secret, before]);
  });

  test("keeps its .gitignore as it was if the stack cannot be created", async () => {
    write(".gitignore", "*.log\n");
    await expect(createStack("broken")).rejects.toThrow("nothing was written");
    expect(rules()).toBe("*.log\n");
  });
});

describe("in any Pulumi project", () => {
  beforeEach(() => write("Pulumi.yaml", "name: own"));

  test.each(["kubeconfig.yaml", "admin.conf", "team/dev [1]*.yaml", "#x", "!x", "x "])(
    "the kubeconfig %j is ignored, and no other file",
    (file) => {
      writePrivate(file, "secret");
      expect(ignored([file, "team/dev 1.yaml", "x", ...committed])).toEqual([file]);
    },
  );

  test("a new backup key is ignored", async () => {
    await withEncryptedBackups({}, { stack: "prod", "backup-key": "age.txt" });
    expect(ignored(["age.txt"])).toEqual(["age.txt"]);
  });

  test("a fetched backup is ignored, and so are later backups", async () => {
    expect(await runCli("backup", "--fetch", `s3://backups/${archive}`)).toBe(0);
    const files = [archive, archive.replace("r2445", "r3000")];
    expect(ignored(files)).toEqual(files);
  });

  test("no rule is added twice, or for a file that is already ignored or outside the project", () => {
    write(".gitignore", "private/\n/admin.conf\n");
    writePrivate("admin.conf", "secret");
    gitInit();
    writePrivate("private/admin.conf", "secret");
    writePrivate("../admin.conf", "secret");
    expect([rules(), sandbox.read(".gitignore")]).toEqual(["private/\n/admin.conf\n", ""]);
  });

  test("a .gitignore that cannot be written gives a warning, and the file is still written", () => {
    mkdirSync(".gitignore");
    writePrivate("admin.conf", "secret");
    expect(sandbox.read("project/admin.conf")).toBe("secret");
    expect(process.stderr.write).toHaveBeenCalledWith(expect.stringMatching(/^warning: .*do not commit/));
  });
});
