import { expect, test } from "vitest";
import { filesLike, textOf } from "../../support/docs";

// These tests search the repository for pins with their own patterns, and then apply those of Renovate's configuration.

interface Manager {
  description?: string;
  managerFilePatterns: string[];
  matchStrings: string[];
  matchStringsStrategy?: "recursive";
  depNameTemplate?: string;
  depTypeTemplate?: string;
}

interface Rule {
  description?: string;
  matchDepNames?: string[];
  [option: string]: unknown;
}

const config: { enabledManagers: string[]; ignorePaths: string[]; customManagers: Manager[]; packageRules: Rule[] } =
  JSON.parse(textOf(".github/renovate.json"));

/** The lines that Renovate's built-in managers read, by manager and file. */
const builtIn: [manager: string, file: RegExp, line: RegExp][] = [
  ["github-actions", /^\.github\/(workflows|actions)\/.*\.yml$/, /^[ -]*(uses|pulumi-version): /],
  ["gomod", /(^|\/)go\.mod$/, /./],
  ["npm", /(^|\/)package\.json$/, /^ {4}"[^"]+": "[~^]?[\d.]+",?$/],
  ["pip_requirements", /(^|\/)requirements\.txt$/, /./],
];

/** Versions and checksums that select no download. */
const notPins: [file: RegExp, line: RegExp][] = [
  // The version of a package in this repository
  [/package\.json$/, /^ {2}"version"/],
  // Lower limits, and comparisons with a machine's version
  [/^components\/.*\.sh$/, /is_older |_OLDEST=|supported=\(|etcd 3\.6\.11 or /],
  [/^components\/cluster\/validation\//, /versionStep\(/],
  [/^lab\/(lib|sources)\.sh$/, /^GO_MINIMUM=|echo [\d.]+ && sed/],
  // The release candidate from which the lab builds the next minor version
  [/^lab\/versions\.sh$/, /^KUBERNETES_MODULE=/],
  // What earlier releases installed
  [/^components\/kubeadm\/versions\/kept-images\.ts$/, /./],
  [/^components\//, /approver\/approve\.sh/],
  // The versions of formats and protocols
  [/^(components|lab)\//, /cniVersion|imageLayoutVersion|__pulumi-go-provider-version|TF_PLUGIN_MAGIC_COOKIE/],
  // Examples and placeholders
  [/^(cli|components|policies)\//, /examples?: |such as |"0\.0\.0"/],
  [/^examples\//, /mirror\.example\.com|"0{64}"|local:import\//],
  // The start of an IP address
  [/^test\/bench\//, /^PREFIX=/],
];

const version = /(?<![\d.])\d+\.\d+\.\d+(?!\.?\d|\.[${])/g;
const checksum = /\b[0-9a-f]{64}\b/g;
const commit = /(?<=@)[0-9a-f]{40}\b/g;
const imageTag = /(?<=(?:\b[\w-]+\.(?:io|com|aws|dev)\/[\w./-]+|(?:image:|FROM) [\w./-]+):)(?!v[${])\w[\w.-]*/g;
const variable = /(?<=^[A-Z_]+="?v?)\d+\.\d+(\.\d+)?(?![\d.])/gm;
const chart = /(?<=--version[ =]v?)\d+\.[\d.]+/g;
const npmPackage = /(?<="(?:@[\w-]+\/)?[\w-]+@)\d+\.\d+\.\d+(?=")/g;

/** Tests and the manual have many versions as sample data, so only the forms that download something count there. */
function pinPatterns(file: string): RegExp[] {
  if (file.endsWith(".md")) return [chart];
  if (file.startsWith("test/")) return file.endsWith(".ts") ? [chart, npmPackage] : [chart, variable];
  return [version, checksum, commit, imageTag, variable, chart];
}

/** Replaces comments with spaces, which keeps the offsets. */
function blankComments(file: string, text: string): string {
  if (/\.(md|json)$/.test(file)) return text;
  const comment = /\.(ts|m?js|mts|go)$/.test(file) ? /^ *\/\*[\s\S]*?\*\/|(^| )\/\/ .*/gm : /(^| )# .*/gm;
  return text.replaceAll(comment, (found) => found.replaceAll(/./g, " "));
}

interface Dependency {
  manager: Manager;
  /** The text that Renovate edits, and its offset in the file. */
  text: string;
  start: number;
  groups: Record<string, string>;
}

/** Applies a custom manager as Renovate does: https://docs.renovatebot.com/modules/manager/regex/ */
function extract(manager: Manager, file: string, text: string): Dependency[] {
  if (!manager.managerFilePatterns.some((pattern) => new RegExp(pattern.slice(1, -1)).test(file))) return [];
  const narrow = (outer: Dependency, pattern: string): Dependency[] =>
    [...outer.text.matchAll(new RegExp(pattern, "g"))].map((match) => ({
      manager,
      text: match[0],
      start: outer.start + match.index,
      groups: { ...outer.groups, ...match.groups },
    }));
  const whole = { manager, text, start: 0, groups: {} };
  const found =
    manager.matchStringsStrategy === "recursive"
      ? manager.matchStrings.reduce((outer, pattern) => outer.flatMap((each) => narrow(each, pattern)), [whole])
      : manager.matchStrings.flatMap((pattern) => narrow(whole, pattern));
  return found.filter(({ groups }) => groups.currentValue && (groups.depName ?? manager.depNameTemplate));
}

const extractAll = (file: string, text = textOf(file)) =>
  config.customManagers.flatMap((manager) => extract(manager, file, text));

function covers({ manager, text, start, groups }: Dependency, pin: RegExpExecArray): boolean {
  if (pin.index < start || pin.index >= start + text.length) return false;
  if (["held", "manual-checksum"].includes(manager.depTypeTemplate ?? "")) return true;
  return groups.currentValue.includes(pin[0]) || groups.currentDigest === pin[0];
}

/** Returns the pins that no manager covers, each with its file and line number. */
function uncoveredPins(file: string, text = textOf(file)): string[] {
  const code = blankComments(file, text);
  const dependencies = extractAll(file, text);
  const exempt = [
    ...builtIn.filter(([manager]) => config.enabledManagers.includes(manager)).map(([, ...patterns]) => patterns),
    ...notPins,
  ].filter(([files]) => files.test(file));
  const found = pinPatterns(file)
    .flatMap((pattern) => [...code.matchAll(pattern)])
    .filter((pin) => !dependencies.some((dependency) => covers(dependency, pin)))
    .flatMap((pin) => {
      const number = code.slice(0, pin.index).split("\n").length;
      const line = code.split("\n")[number - 1];
      return exempt.some(([, lines]) => lines.test(line)) ? [] : [`${file}:${number}: ${pin[0]}`];
    });
  return [...new Set(found)];
}

const generated = ["package-lock.json", "*go.sum", "*.svg", "stacks/schema.json"];
const files = filesLike(".", ...[...generated, "test/fixtures", "test/unit"].map((path) => `:!${path}`)).filter(
  (file) => file !== ".github/renovate.json",
);

test("Renovate covers every pinned version and checksum", () => {
  // config:recommended would ignore examples/ and test/.
  expect(config.ignorePaths).toEqual(["**/node_modules/**", "test/fixtures/**"]);
  expect(config.enabledManagers).toContain("custom.regex");
  expect(
    files.flatMap((file) => uncoveredPins(file)),
    "add a custom manager to .github/renovate.json, or a pattern to notPins if the value selects no download",
  ).toEqual([]);
});

test.each([
  ["cli/bundle/contents.txt", "release tool 1.2.3 https://example.com/v{version}/tool SHA256SUMS bin", "1.2.3"],
  ["cli/bundle/contents.txt", `sha256 tool.tar.gz ${"a".repeat(64)}`, "a".repeat(64)],
  ["cli/bundle/contents.txt", "image quay.io/tools/tool:stable", "stable"],
  ["components/kubeadm/versions/releases.json", '"tool": "1.2.3"', "1.2.3"],
  ["components/network/tool.ts", 'const image = "ghcr.io/tools/tool:v2";', "v2"],
  ["lab/versions.sh", "TOOL=1.2.3 # a comment", "1.2.3"],
  ["lab/tool", "TOOL=v1.2", "1.2"],
  ["lab/machine/Containerfile", "FROM debian:13", "13"],
  ["examples/cni/tool.yaml", "url: https://example.com/v1.2.3/tool.yaml", "1.2.3"],
  [".github/workflows/test.yml", "      - run: go install example.com/tool@v1.2.3", "1.2.3"],
  ["docs/addons.md", "helm install tool tools/tool --version 1.2.3", "1.2.3"],
  ["test/bench/cis", "TOOL=1.2.3", "1.2.3"],
  ["test/support/tool.ts", 'install("@tools/tool@1.2.3");', "1.2.3"],
])("reports a new pin in %s: %s", (file, line, pin) => {
  expect(uncoveredPins(file, `\n${line}\n`)).toEqual([`${file}:2: ${pin}`]);
});

test("every file pattern of a custom manager finds a pin", () => {
  const unused = config.customManagers.flatMap((manager) =>
    manager.managerFilePatterns
      .filter((pattern) => {
        const matching = files.filter((file) => new RegExp(pattern.slice(1, -1)).test(file));
        return !matching.some((file) => extract(manager, file, textOf(file)).length > 0);
      })
      .map((pattern) => `${pattern}: ${manager.matchStrings}`),
  );
  expect(unused).toEqual([]);
});

test("every rule and every held pin has a reason", () => {
  const held = config.customManagers.filter(({ depTypeTemplate }) => depTypeTemplate === "held");
  expect([...config.packageRules, ...held].filter(({ description }) => !description)).toEqual([]);
  // A later rule would override this one.
  expect(config.packageRules.at(-1)).toMatchObject({ matchDepTypes: ["held"], enabled: false });
});

/** The options that the rules set for a dependency by its name. */
const optionsFor = (name?: string): Rule =>
  Object.assign({}, ...config.packageRules.filter(({ matchDepNames }) => name && matchDepNames?.includes(name)));

// Without separateMinorPatch, Renovate would find only the newest minor release, and then drop that update.
const patchesOnly = { separateMinorPatch: true, major: { enabled: false }, minor: { enabled: false } };

const managersFor = (file: string, key: string) =>
  extractAll(file).flatMap(({ text, manager }) => (text.startsWith(`"${key}"`) ? [manager] : []));

test("in the version table, etcd gets only patch releases", () => {
  const [manager] = managersFor("components/kubeadm/versions/releases.json", "etcd");
  expect(manager.depTypeTemplate).toBeUndefined();
  expect(optionsFor(manager.depNameTemplate)).toMatchObject(patchesOnly);
});

test.each([
  ["components/kubeadm/versions/releases.json", ["pause", "coredns"]],
  ["lab/next-release.json", ["pause", "coredns", "etcd"]],
])("in %s, the images that kubeadm chooses are held", (file, keys) => {
  for (const key of keys)
    expect(new Set(managersFor(file, key).map(({ depTypeTemplate }) => depTypeTemplate)), key).toEqual(
      new Set(["held"]),
    );
});

test("the tested Kubernetes versions get only patch releases", () => {
  const [{ manager }] = extractAll("components/kubeadm/versions/supported.ts");
  expect(optionsFor(manager.depNameTemplate)).toMatchObject(patchesOnly);
});

test("every hold that package.json explains has a rule", () => {
  const notes = Object.entries<string>(JSON.parse(textOf("package.json"))["//"]);
  const holds = notes.filter(([, note]) => /^(Kept|Pinned|A range)/.test(note)).map(([name]) => name);
  expect(holds).toContain("typescript");
  const limits = ["allowedVersions", "dependencyDashboardApproval", "rangeStrategy"];
  expect(holds.filter((name) => !limits.some((limit) => limit in optionsFor(name)))).toEqual([]);
});
