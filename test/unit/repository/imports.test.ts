import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import packageJson from "../../../package.json";
import { filesLike, textOf } from "../../support/docs";

const sources = filesLike("*.ts", ":!test", ":!examples");

const anyImport = /(?:^(?:import|export)[^;]*?from |^import |\b(?:import|require)\()"([^"]+?)(?:\.js)?"/gm;

/** The imports of a file: paths for source files, and names for packages. */
function importsOf(file: string, pattern = anyImport): string[] {
  return [...textOf(file).matchAll(pattern)].map(([, name]) => {
    const path = name.startsWith(".") ? join(dirname(file), name) : name;
    return [`${path}.ts`, `${path}/index.ts`].find((each) => sources.includes(each)) ?? path;
  });
}

const imports = new Map(sources.map((file) => [file, importsOf(file)]));

/** Everything that a file imports, directly or indirectly. */
function reachable(file: string, found = new Set<string>()): Set<string> {
  for (const next of imports.get(file) ?? []) if (!found.has(next)) reachable(next, found.add(next));
  return found;
}

const subjects =
  "addons backup control-plane etcd host load-balancer membership network pki recovery rollout rotation workers".split(
    " ",
  );

const commandFolders = [...new Set(sources.flatMap((file) => /^cli\/(?!lib\/)[^/]+\//.exec(file) ?? []))];

/**
 * The layers of the source folders, lowest first. A folder may import from lower layers, but not from its own layer.
 */
const layers = [
  ["components/util/"],
  ["components/machine-spec/"],
  ["components/kubeadm/", "components/remote/"],
  [...subjects, "machines"].map((folder) => `components/${folder}/`),
  ["components/cluster/", "components/machines/aws/"],
  ["components/"],
  ["lab/", "plugin/", "policies/"],
  ["stacks/program/"],
  ["cli/lib/"],
  ["cli/lib/kubeconfig/", "cli/lib/preview/", "cli/lib/ssh/"],
  ["cli/lib/facts/"],
  ["cli/lib/backups/", "cli/lib/stack/"],
  ["cli/lib/check/", "cli/lib/health/", "cli/lib/rerun/"],
  ["cli/lib/login/"],
  ["cli/lib/new-stack/"],
  commandFolders,
  ["cli/"],
  ["index.ts", "lab/aws/", "tools/"],
];

function folderOf(file: string): { folder: string; layer: number } {
  const folders = layers.flatMap((all, layer) => all.map((folder) => ({ folder, layer })));
  return folders.filter(({ folder }) => file.startsWith(folder)).sort((a, b) => b.folder.length - a.folder.length)[0];
}

test("a folder imports only from lower layers", () => {
  const wrong = sources.flatMap((file) =>
    (imports.get(file) ?? [])
      .filter((other) => sources.includes(other) && folderOf(other).folder !== folderOf(file).folder)
      .filter((other) => folderOf(other).layer >= folderOf(file).layer)
      .map((other) => `${file} imports ${other}`),
  );
  expect(wrong).toEqual([]);
});

test("only cli/lib/process.ts starts the processes of the CLI", () => {
  const starters = sources.filter((file) => imports.get(file)?.some((name) => name.endsWith("child_process")));
  expect(starters.filter((file) => file.startsWith("cli/"))).toEqual(["cli/lib/process.ts"]);
});

test("there are no import cycles, not even of types", () => {
  expect(sources.filter((file) => reachable(file).has(file))).toEqual([]);
});

test("the entry points list their exports by name, so that no export becomes public by accident", () => {
  const entryPoints = Object.values(packageJson.exports).flatMap((entry) =>
    typeof entry === "string" ? [] : entry.default.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts"),
  );
  expect(entryPoints).toContain("components/index.ts");
  expect(entryPoints.filter((file) => /^export (type )?\*/m.test(textOf(file)))).toEqual([]);
});

test("renderers load nothing from Pulumi", () => {
  const renderers = sources.filter(
    (file) =>
      file.startsWith("components/kubeadm/") ||
      ["yaml", "components/network/manifest-parts.ts"].some((name) => imports.get(file)?.includes(name)),
  );
  expect(renderers).toContain("components/network/flannel/flannel.ts");
  expect(
    renderers.filter((file) => importsOf(file, /^import (?!type )[^;]*from "(@pulumi[^"]*)"/gm).length > 0),
  ).toEqual([]);
});

test("only remote/ uses the command provider", () => {
  const users = sources.filter((file) => imports.get(file)?.includes("@pulumi/command"));
  expect([...new Set(users.map((file) => folderOf(file).folder))]).toEqual(["components/remote/"]);
});

test("only kubeadm-ha/aws needs @pulumi/aws, and it imports individual services instead of the entire package", () => {
  const needsAws = (file: string) => [...reachable(file)].some((name) => name.startsWith("@pulumi/aws"));
  const users = sources.filter((file) => !file.startsWith("components/machines/aws/") && needsAws(file));
  expect(users).toEqual(["components/aws.ts"]);
  expect(reachable("components/aws.ts")).not.toContain("@pulumi/aws");
});
