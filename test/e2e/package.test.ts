import { lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { sshKey } from "../support/fixtures";
import { labEnvironment, root } from "../support/place";
import { output } from "../support/process";
import { plannedBy } from "../support/pulumi/component-package";
import { Consumer, compilers, described, planned, sdk } from "../support/pulumi/consumer";
import { exampleConfig } from "../support/pulumi/preview";
import { YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

describe.each(["22", "24"])("on Node %s", (version) => {
  let project: Consumer;
  const node = (...args: string[]) =>
    project.run(["npm", "exec", "--yes", `--package=node@${version}`, "--", "node", ...args]);
  beforeAll(async () => {
    project = new Consumer(`node-${version}`, await labEnvironment("package"));
    await project.install();
  });
  afterAll(() => project.end());

  test("the package loads from CommonJS and from ES modules", async () => {
    expect(await node("-p", "process.versions.node")).toMatch(new RegExp(`^${version}\\.`));
    expect(await node("-p", 'typeof require("kubeadm-ha").KubeadmCluster')).toBe("function\n");
    const imports = 'import { Cni } from "kubeadm-ha"; console.log(Cni.Flannel)';
    expect(await node("--input-type=module", "-e", imports)).toBe("flannel\n");
  });
});

test("cluster creation, the membership checks and the component package work with the newest Pulumi SDK", async () => {
  const env = await labEnvironment("package");
  // Use Node 24, because the newest Pulumi SDK no longer supports Node 20.
  const node = await output(["npm", "exec", "--yes", "--package=node@24", "--", "which", "node"], {
    cwd: tmpdir(),
    deadline: 300,
  });
  const project = new Consumer("newest-sdk", { ...env, PATH: `${dirname(node.trim())}:${env.PATH}` });
  const machines = new YesMachines();
  onTestFinished(() => {
    machines.stop();
    project.end();
  });
  await project.installWith("@pulumi/pulumi@latest", ...compilers);
  const { version } = JSON.parse(
    readFileSync(join(project.directory, "node_modules/@pulumi/pulumi/package.json"), "utf8"),
  );
  expect(`@pulumi/pulumi@${version}`).not.toBe(sdk);

  const [balancer, ...controlPlanes] = await Promise.all(
    ["lb-1", "cp-1", "cp-2", "cp-3"].map((name, i) => machines.start(name, 10 + i)),
  );
  const options = { install: { mode: "packages" } };
  await project.readme({ controlPlanes, loadBalancers: [balancer], options, sshPrivateKey: newSshKey().private });
  expect(await project.does("up", "--yes", "--skip-preview")).not.toMatch(/cannot read the stack's state/);
  await project.does("preview", "--expect-no-changes");
  expect(await project.does("up", "--yes", "--skip-preview", "--replace=**-cp-2-leave")).toContain(
    "cp-2 is still in the configuration",
  );
  for (const i of [1, 2]) await project.does("config", "set", "--path", `controlPlanes[${i}].instanceId`, "new");
  expect((await project.pulumi("preview")).output).toMatch(/controlPlanes: .*keeps 1 of the 3/);

  expect(await plannedBy(join(project.package, "dist/plugin"), project.directory, env, node.trim())).toEqual({
    create: described,
  });
});

test("the documented example previews a cluster when npm installs and compiles the package from git", async () => {
  const project = new Consumer("from-git", await labEnvironment("package"));
  try {
    await project.installFrom(`git+file://${root}`, [], compilers);
    expect(await planned(project)).toEqual({ create: described });
  } finally {
    project.end();
  }
});

test("a fresh clone works as a component package, as when Pulumi fetches it from a git URL", async () => {
  const clone = mkdtempSync(join(tmpdir(), "clone-"));
  try {
    await output(["git", "clone", "--quiet", root, clone]);
    expect(await plannedBy(join(clone, "plugin"), clone, await labEnvironment("package"))).toEqual({
      create: described,
    });
    const schema = (folder: string) => readFileSync(join(folder, "dist/plugin/schema.json"), "utf8");
    const before = schema(clone);
    // A rebuild must update the schema, so that programs in other languages also see an edit.
    const args = join(clone, "components/cluster/kubeadm-hosts.ts");
    const edited = (text: string) => text.replace("The machines to prepare as worker nodes.", "An edited description.");
    writeFileSync(args, edited(readFileSync(args, "utf8")));
    await output([process.execPath, "tools/build/compile.js"], { cwd: clone, deadline: 120 });
    expect(schema(clone)).not.toBe(before);
    expect(schema(clone)).toBe(edited(before));
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
});

test("the documented example previews a cluster when the package is installed as a symbolic link", async () => {
  const project = new Consumer("linked", await labEnvironment("package"));
  try {
    await output(["npm", "run", "build"], { cwd: root, deadline: 300 });
    await project.installFrom(root, ["--ignore-scripts", "--install-links=false"], [...compilers, sdk]);
    expect(lstatSync(project.package).isSymbolicLink()).toBe(true);
    expect(await planned(project)).toEqual({ create: described });
  } finally {
    project.end();
  }
});

test("a Python program previews a cluster with an SDK generated from the installed package", async (context) => {
  const host = (await output([join(root, "test/support/pulumi/python-host.sh")], { deadline: 1_200 })).trim();
  context.skip(
    host === "",
    "Pulumi's Python language host is not installed, and neither its release nor micromamba is available",
  );
  const installed = new Consumer("installed", await labEnvironment("package"));
  const programs = join(installed.directory, "node_modules/.bin");
  const project = installed.beside("python", `${host}:${programs}`);
  try {
    await installed.install();
    project.copy(join(root, "examples/python"), ".");
    // Do manually what `pulumi package add` does. With an older Python language host, that command cannot
    // add the generated SDK to the program's requirements.
    await project.does("package", "gen-sdk", join(programs, "pulumi-resource-kubeadm-ha"), "--language=python");
    await project.run(["python3", "-m", "venv", "venv"]);
    await project.run(["venv/bin/pip", "install", "--quiet", "--requirement=requirements.txt", "./sdk/python"]);
    await project.stack("prod", exampleConfig("python"));
    await project.secret("sshPrivateKey", sshKey);
    expect(JSON.parse(await project.does("preview", "--json")).changeSummary).toEqual({ create: described });
  } finally {
    project.end();
    installed.end();
  }
});
