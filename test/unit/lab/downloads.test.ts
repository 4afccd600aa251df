import { existsSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { listContents } from "../../../cli/bundle/contents";
import { FileServer, loopbackOnly } from "../../support/bundle/file-server";
import { labReleases, standIns } from "../../support/bundle/releases";
import { filesLike, textOf } from "../../support/docs";
import { LabHome } from "../../support/lab-home";
import { kubernetes, root } from "../../support/place";
import { run } from "../../support/process";

// The lab's scripts as they run with internet access: from an empty cache, with the real curl and tar.

const scripts = [
  "lab/setup",
  "lab/yaml-host",
  "lab/aws/install-provider",
  "lab/platform/setup",
  "test/support/pulumi/python-host.sh",
];
let home: LabHome;
let server: FileServer;

const docker = `case "$*" in
  "image inspect "*) exit 1 ;;
  "pull -q "*) echo "$3" >>"$HOME/pulled" ;;
  "save --help") ;;
  "save -o "*) echo images >"$3" ;;
  *" cat /flannel") echo flannel ;;
  *"apt-get download"*) cd "$HOME/bin" && tar -c runc age rclone ;;
esac`;

beforeEach(async () => {
  home = new LabHome();
  server = new FileServer();
  await server.start();
  writeFileSync(join(home.path, ".curlrc"), server.curlrc);
  symlinkSync(process.execPath, join(home.path, "bin/node"));
  home.program("docker", docker);
  for (const name of ["npm", "ip", "sysctl", "python3", "runc", "age", "rclone"]) home.program(name, "");
  for (const name of ["go", "apt-get"]) home.program(name, "exit 1");
});
afterEach(() => server.stop());

async function publish(machine: string, arch: string): Promise<void> {
  home.program("uname", `echo ${machine}`);
  server.publish(await labReleases(standIns(arch)));
}

/** PATH has only the system's folders, because the lab prefers an installed Pulumi to a download. */
function script(path: string) {
  const PATH = `${join(home.path, "bin")}:/usr/sbin:/usr/bin:/sbin:/bin`;
  return run([join(root, path)], { env: home.environment({ ...loopbackOnly, PATH, ENGINE: "docker", SHLVL: "1" }) });
}

/** The files in the cache, by name. */
function cached(): Map<string, string> {
  const paths = readdirSync(home.cache, { recursive: true }).map((path) => join(home.cache, `${path}`));
  return new Map(paths.filter((path) => statSync(path).isFile()).map((path) => [basename(path), path]));
}

test.each([
  ["x86_64", "amd64"],
  ["aarch64", "arm64"],
])("on %s, downloads every release and builds nothing", async (machine, arch) => {
  await publish(machine, arch);
  for (const path of [...scripts, "lab/substitutes"]) {
    const { status, output } = await script(path);
    expect(status, `${path}: ${output}`).toBe(0);
  }
  expect(new Set(server.requests)).toEqual(new Set([...server.files.keys()].map((path) => `${path} 0`)));

  const files = cached();
  const tools = [
    "language-nodejs",
    "language-yaml",
    "language-python",
    "resource-command",
    "resource-tls",
    "resource-aws",
  ];
  const binaries = [
    "pulumi",
    ...tools.map((name) => `pulumi-${name}`),
    "kubelet",
    "etcdutl",
    "containerd",
    "bridge",
    "helm",
  ];
  for (const name of binaries) {
    expect(readFileSync(files.get(name), "utf8")).toMatch(new RegExp(`^the binary \\w+/${name}$`));
    const { mode, uid } = statSync(files.get(name));
    expect({ name, isExecutable: (mode & 0o100) > 0, uid }).toEqual({
      name,
      isExecutable: true,
      uid: process.getuid(),
    });
  }
  const pulled = readFileSync(join(home.path, "pulled"), "utf8").split("\n");
  expect(pulled).toEqual(expect.arrayContaining(listContents(kubernetes, arch).images));
});

test("a damaged download stops the setup, and is not replaced by a substitute", async () => {
  await publish("x86_64", "amd64");
  const tls = [...server.files.keys()].find((path) => path.includes("pulumi-resource-tls"));
  server.files.set(tls, "damaged");
  const { status, output } = await script("lab/setup");
  expect(status).toBe(1);
  expect(output).toMatch(/checksum mismatch: the SHA-1 of pulumi-resource-tls\S+ is \w{40}, but \S+ lists \w{40}/);
  expect(cached().has("pulumi-resource-tls")).toBe(false);
  expect(existsSync(join(home.cache, "doubles"))).toBe(false);
});

test("these tests run every script that downloads a release", () => {
  const call = /^[^#\n]*(?:^ *|[;&|!{] |\bif |_)(?:download|unpack) "/m;
  const callers = filesLike("lab", "test", ".github", ":!*.ts").filter((file) => call.test(textOf(file)));
  const partsOfSetup = /for part in (.*); do/.exec(textOf("lab/setup"))[1].split(" ");
  const covered = [...scripts, ...partsOfSetup.map((part) => `lab/${part}.sh`)];
  expect(callers).toContain("lab/yaml-host");
  expect(callers.filter((file) => !covered.includes(file))).toEqual([]);
});
