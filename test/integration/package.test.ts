import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { filesLike } from "../support/docs";
import { sshKey } from "../support/fixtures";
import { kubernetes, labEnvironment, root } from "../support/place";
import { output, Running } from "../support/process";
import { plannedBy } from "../support/pulumi/component-package";
import {
  Consumer,
  codeBlock,
  compilers,
  described,
  planned,
  provideYamlHost,
  readmeLines,
} from "../support/pulumi/consumer";

let env: NodeJS.ProcessEnv;
let project: Consumer;
const compiler = join(root, "node_modules/.bin/tsc");

describe("the package, installed in a user's project", () => {
  beforeAll(async () => {
    await provideYamlHost();
    env = await labEnvironment("package");
    project = new Consumer("elsewhere", env);
    await project.install(...compilers);
    project.write("index.ts", readmeLines);
  });
  afterAll(() => project.end());

  test("contains the compiled code, scripts and documents, but not the tests or the lab's tools", async () => {
    const listing = await project.run(["bash", "-c", "tar -tf kubeadm-ha-*.tgz | cut -d/ -f2-"]);
    const files = listing.trim().split("\n");
    const others = files
      .filter((file) => !/^(\.github|docs|examples)\//.test(file))
      .filter((file) => !/^dist\/(cli|components|lab\/machines|plugin|policies|stacks)\//.test(file))
      .sort();
    expect(others).toEqual([
      "ARCHITECTURE.md",
      "CHANGELOG.md",
      "LICENSE",
      "README.md",
      "SECURITY.md",
      "dist/index.js",
      "package.json",
      "stacks/Pulumi.aws-external-etcd.example.yaml",
      "stacks/Pulumi.aws.example.yaml",
      "stacks/schema.json",
    ]);
    expect(files).toEqual(expect.arrayContaining(["dist/components/index.js", "dist/components/index.d.ts"]));
    expect(files).toEqual(expect.arrayContaining(["dist/components/control-plane/join.sh"]));
    expect(files).toEqual(expect.arrayContaining(["dist/plugin/schema.json", "dist/plugin/PulumiPlugin.yaml"]));
    expect(files.filter((file) => /^dist\/.*(?<!\.d)\.ts$/.test(file))).toEqual([]);
    expect(files).toEqual(expect.arrayContaining(filesLike("docs", "examples")));
  });

  test("its commands and scripts name pages that exist in the project", async () => {
    const help = `for command in adopt backup init status; do ${project.package}/dist/cli/main.js $command --help; done`;
    const render = `const { getArchive } = require("${project.package}/dist/components/remote/archive");
      getArchive().text.replaceAll(/^#.*/gm, "")`;
    for (const command of [
      ["bash", "-c", help],
      ["bash", "-c", `cd node_modules; ${help}`],
      [process.execPath, "-p", render],
    ]) {
      const pages = (await project.run(command)).match(/[^\s("]*docs\/[\w/-]+\.md/g) ?? [];
      expect(pages.length).toBeGreaterThan(1);
      expect(pages.filter((page) => !existsSync(resolve(project.directory, page)))).toEqual([]);
    }
  });

  test("passes npm publish --dry-run", async () => {
    const report = await output(["bash", "-c", "npm publish --dry-run --tag=next 2>&1"], { cwd: root, deadline: 300 });
    expect(report).toContain("+ kubeadm-ha@");
    // The only expected warning is that npm is not logged in.
    expect(
      report.match(/npm (warn|error).*/gi)?.filter((line) => !line.includes("requires you to be logged in")),
    ).toEqual([]);
  });

  test("an AWS stack without @pulumi/aws gets advice that works in this project", async () => {
    const source = JSON.stringify(join(project.package, "dist/stacks/program/machine-providers/aws/source.js"));
    const create = `require(${source}).awsSource.machines("prod", { workerPools: [] }, { cluster: {} })`;
    const message = await project.run([process.execPath, "-p", `try { ${create} } catch (error) { error.message }`]);
    expect(message).toContain("run 'npm install @pulumi/aws@7'");
  });

  test("supports require and import, loads AWS only through kubeadm-ha/aws, and hides internal modules", async () => {
    const node = (...args: string[]) => project.run([process.execPath, ...args]);
    const loaded = 'Object.keys(require.cache).filter((file) => file.includes("@pulumi/aws")).length';
    expect(await node("-p", `typeof require("kubeadm-ha").KubeadmCluster + ${loaded}`)).toBe("function0\n");
    const imports = 'import { Cni, KubeadmCluster } from "kubeadm-ha"; console.log(Cni.Flannel, KubeadmCluster.name)';
    expect(await node("--input-type=module", "-e", imports)).toBe("flannel KubeadmCluster\n");
    const codeOf = (name: string) =>
      node("-p", `try { require("${name}"); "found" } catch (error) { error.code }`).then((text) => text.trim());
    expect(await codeOf("kubeadm-ha/aws")).toBe("MODULE_NOT_FOUND");
    symlinkSync(join(root, "node_modules/@pulumi/aws"), join(project.directory, "node_modules/@pulumi/aws"));
    expect(await codeOf("kubeadm-ha/aws")).toBe("found");
    expect(await codeOf("kubeadm-ha/dist/components/util/ports")).toBe("ERR_PACKAGE_PATH_NOT_EXPORTED");
  });

  test.each([
    ["nodenext, CommonJS", "index.ts", { module: "nodenext" }],
    ["nodenext, ES module", "module.mts", { module: "nodenext" }],
    ["bundler", "index.ts", { module: "esnext", moduleResolution: "bundler" }],
    ["commonjs", "index.ts", { module: "commonjs", moduleResolution: "node10" }],
  ])("provides its types with the module setting %s", async (_, file, options) => {
    const aws = 'import { AwsMachines } from "kubeadm-ha/aws";\nexport const made: string = AwsMachines.name;\n';
    project.write("module.mts", readmeLines + aws);
    project.write("aws.ts", aws);
    // Configuration values may be undefined, so optional properties must accept that with exactOptionalPropertyTypes.
    const maybe = 'import type { LoadBalancerOptions } from "kubeadm-ha";\nconst interface_ = process.env.INTERFACE;\n';
    project.write("maybe.ts", `${maybe}export const options: LoadBalancerOptions = { interface: interface_ };\n`);
    const strict = { strict: true, exactOptionalPropertyTypes: true };
    const compilerOptions = { ...options, ...strict, noEmit: true, types: ["node"] };
    project.write("tsconfig.json", JSON.stringify({ compilerOptions, files: [file, "aws.ts", "maybe.ts"] }));
    await project.run([compiler, "-p", "."]);
    project.write("wrong.ts", readmeLines.replace("kubernetesVersion", "kubernetesVersions"));
    project.write("tsconfig.json", JSON.stringify({ compilerOptions, files: ["wrong.ts"] }));
    await expect(project.run([compiler, "-p", "."])).rejects.toThrow("kubernetesVersions");
    await project.run(["rm", "tsconfig.json", "wrong.ts", "module.mts", "aws.ts", "maybe.ts"]);
  });

  describe("as a package for other languages", () => {
    const plugin = () => join(project.package, "dist/plugin");
    const yaml = readFileSync(join(root, "examples/yaml/Pulumi.yaml"), "utf8");

    test("returns a valid schema that includes KubeadmCluster", async () => {
      const schema = JSON.parse(await project.does("package", "get-schema", `${plugin()}/pulumi-resource-kubeadm-ha`));
      expect(Object.keys(schema.resources)).toContain("kubeadm-ha:index:KubeadmCluster");
      await project.does("schema", "check", `${plugin()}/schema.json`);
    });

    test("previews a cluster from a YAML program, and reports all problems of an invalid program", async () => {
      const program = new Consumer("yaml", env);
      try {
        program.write("Pulumi.yaml", yaml.replace("node_modules/kubeadm-ha/dist/plugin", plugin()));
        await program.stack("prod");
        await program.secret("sshPrivateKey", sshKey);
        expect(JSON.parse(await program.does("preview", "--json")).changeSummary).toEqual({ create: described });
        const wrong = yaml
          .replace("192.0.2.12", "192.0.2.11")
          .replace(`kubernetesVersion: ${kubernetes}`, "kubernetesVersion: 1.9");
        program.write("Pulumi.yaml", wrong.replace("node_modules/kubeadm-ha/dist/plugin", plugin()));
        const { status, output } = await program.pulumi("preview");
        expect(status).not.toBe(0);
        expect(output).toMatch(/controlPlanes\[1\]\.address: .*"192\.0\.2\.11" is already used by controlPlanes\[0\]/);
        expect(output).toMatch(/kubernetesVersion: .*number 1\.9 .*expected: string/);
      } finally {
        program.end();
      }
    });

    test("accepts keys and addresses from another resource, which are unknown in the first preview", async () => {
      const program = new Consumer("yaml-outputs", env);
      try {
        const made = "resources:\n  made: { type: tls:PrivateKey, properties: { algorithm: ED25519 } }\n";
        const outputs = yaml
          .replace("node_modules/kubeadm-ha/dist/plugin", plugin())
          .replace("resources:\n", made)
          .replaceAll("sshPrivateKey}", "made.privateKeyOpenssh}")
          .replace("192.0.2.12", `"\${made.publicKeyFingerprintMd5}"`);
        program.write("Pulumi.yaml", outputs);
        await program.stack("prod");
        await program.secret("sshPrivateKey", "not used");
        expect(JSON.parse(await program.does("preview", "--json")).changeSummary).toEqual({ create: described + 1 });
      } finally {
        program.end();
      }
    });

    test("exits when the Pulumi process that started it is killed", async () => {
      const command = `"${plugin()}/pulumi-resource-kubeadm-ha" 127.0.0.1:9 & echo "engine $$"; wait`;
      const engine = new Running(["bash", "-c", command], { deadline: 300 });
      await vi.waitFor(() => expect(engine.output).toMatch(/^\d+$/m), { timeout: 240_000, interval: 100 });
      process.kill(Number(/engine (\d+)/.exec(engine.output)?.[1]), "SIGKILL");
      // The plugin inherits the parent's standard output, so this resolves only after the plugin has exited too.
      await engine.ended;
    });

    test("can be started from its installed folder by the plugin runner of Pulumi's SDK", async () => {
      expect(await plannedBy(plugin(), project.directory, env)).toEqual({ create: described });
    });
  });

  test("previews a cluster with the TypeScript example in docs/integrations.md", async () => {
    expect(await planned(project)).toEqual({ create: described });
  });

  test("previews a cluster with the README's example", async () => {
    project.write("index.ts", codeBlock("README.md", "In your own program", "ts"));
    expect(await project.does("preview")).toContain("prod-cp-3-configure");
  });
});
