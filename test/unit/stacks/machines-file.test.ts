import { mkdirSync, mkdtempSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { checkConfig, readConfig, stacksDirectory } from "../../../stacks/program/config";
import { placeMachines } from "../../../stacks/program/machines-file";
import { staticConfig } from "../../support/fixtures";
import { root } from "../../support/place";
import { problemAt } from "./problem-line";

const directory = join(mkdtempSync(join(tmpdir(), "machines-")), "stacks");
mkdirSync(directory);
const { machines, ...others } = staticConfig;
const path = join(directory, "machines.prod.yaml");

/** Writes the text to machines.prod.yaml, and returns a stack configuration that reads its machines from that file. */
function withFile(text: string | Buffer): Record<string, unknown> {
  writeFileSync(path, text);
  return { ...others, machines: { file: "machines.prod.yaml" } };
}

function checked(raw: Record<string, unknown>) {
  const placed = placeMachines(raw, directory);
  return checkConfig(placed.raw, placed.unread, {}, placed.file);
}

function problems(raw: Record<string, unknown>): string[] {
  try {
    checked(raw);
  } catch (error) {
    return (error as Error).message.split("\n").map((line) => line.trim());
  }
  return [];
}

/** Asserts that a stack configuration has exactly one validation error, and returns that error. */
function only(raw: Record<string, unknown>): string {
  const [first, problem, ...rest] = problems(raw);
  expect([first, rest]).toEqual([expect.stringContaining("has 1 problem;"), []]);
  return problem;
}

const inline = checkConfig(staticConfig);

test.each([
  ["YAML", stringify(machines)],
  ["JSON", JSON.stringify(machines, null, "\t")],
  ["YAML with anchors", stringify(machines).replace("- name: cp-1", "- &first\n    name: cp-1")],
  ["YAML from Windows", `\ufeff${stringify(machines).replaceAll("\n", "\r\n")}`],
  ["UTF-16 from PowerShell", Buffer.from(`\ufeff${stringify(machines)}`, "utf16le")],
  ["big-endian UTF-16", Buffer.from(`\ufeff${stringify(machines)}`, "utf16le").swap16()],
])("a machines file in %s gives the same configuration as inline machines", (_, text) => {
  expect(checked(withFile(text))).toEqual(inline);
});

test("supports merge keys and hundreds of aliases, as the stack configuration does", () => {
  const list = Array.from({ length: 300 }, (_, i) => `{ <<: *all, name: w-${i}, address: 192.0.3.${i}, labels: *l }`);
  const first = "{ <<: &all { hostKey: k }, name: w }";
  const pool = `[{ name: p, labels: &l { a: b }, machines: [${first}, ${list.join(", ")}] }]`;
  const { raw } = placeMachines(withFile(`source: static\nworkerPools: ${pool}\n`), directory);
  expect((raw.machines as { workerPools: { machines: object[] }[] }).workerPools[0].machines[300]).toEqual({
    hostKey: "k",
    name: "w-299",
    address: "192.0.3.299",
    labels: { a: "b" },
  });
});

test("reports an unsupported encoding, and a Unicode space with its position", () => {
  expect(only(withFile(Buffer.from("source: static # B\xfcro\n", "latin1")))).toEqual(
    problemAt("machines.file", path, "not valid UTF-8"),
  );
  expect(only(withFile("source: static\ncontrolPlanes:\u00a0[]\n"))).toEqual(
    problemAt("machines.file", `${path}, line 2, column 15`, '"\\u00a0"', "not a normal space"),
  );
});

test("accepts absolute and relative paths", () => {
  withFile(stringify(machines));
  for (const file of [path, relative(directory, path), `../stacks/machines.prod.yaml`])
    expect(checked({ ...others, machines: { file } })).toEqual(inline);
});

test("the program resolves a relative path against stackConfigDir of Pulumi.yaml", () => {
  const { stackConfigDir } = parse(readFileSync(join(root, "Pulumi.yaml"), "utf8"));
  expect(stacksDirectory).toBe(join(root, stackConfigDir));
  withFile(stringify(machines));
  const text = (value: unknown) => (typeof value === "string" ? value : JSON.stringify(value));
  const raw = { ...others, machines: { file: relative(stacksDirectory, path) } };
  const own = Object.entries(raw).map(([key, value]) => [`${pulumi.getProject()}:${key}`, text(value)]);
  pulumi.runtime.setAllConfig(Object.fromEntries(own));
  expect(readConfig()).toEqual({ ...inline, secrets: [] });
});

test("reports all problems with the same paths as for inline machines, and names the file", () => {
  const [cp1, cp2] = machines.controlPlanes;
  const wrong = { ...machines, color: "blue", controlPlanes: [cp1, { ...cp2, address: "a b", size: 1 }] };
  const raw = { ...withFile(stringify(wrong)), cluster: { ...others.cluster, podCidr: "x" } };
  const inStack = problems({ ...raw, machines: wrong });
  expect(inStack.map((line) => line.replace(/:? .*/, "")).slice(1)).toEqual([
    "cluster.podCidr",
    "machines.color",
    "machines.controlPlanes",
    "machines.controlPlanes[1].address",
    "machines.controlPlanes[1].size",
  ]);
  expect(problems(raw)).toEqual([...inStack, expect.stringContaining(`"machines" are in ${path}`)]);
});

test("does not mention the file if no problem is about the machines", () => {
  const raw = { ...withFile(stringify(machines)), cluster: { kubernetesVersion: "1.29.1" } };
  expect(only(raw)).toMatch(/^cluster\.kubernetesVersion: /);
});

const fix = `relative to ${directory}`;
test.each([
  [{ file: "none.yaml" }, ['"none.yaml" cannot be read', `${directory}/none.yaml does not exist`, fix]],
  [{ file: "/none/at/all" }, ['"/none/at/all" cannot be read', "/none/at/all does not exist", fix]],
  [{ file: "." }, ['"." cannot be read', `${directory} is a directory`, fix]],
  [{ file: "" }, ['"" cannot be read', `${directory} is a directory`, fix]],
  [{ file: "/dev/null" }, ['"/dev/null" cannot be read', "/dev/null is not a regular file", fix]],
  [{ file: "machines.prod.yaml/x" }, ['"machines.prod.yaml/x" cannot be read', `${path}/x`, "ENOTDIR", fix]],
  [{ file: 5 }, ["wrong type", "file path"]],
  [{ file: "a.yaml", source: "static", controlPlanes: [] }, ['"a.yaml" cannot be combined', "source, controlPlanes"]],
])("rejects machines: %j", (wrong, fragments) => {
  withFile(stringify(machines));
  expect(only({ ...others, machines: wrong })).toEqual(problemAt("machines.file", ...fragments));
});

const expected = 'expected: the content of the "machines" key';
test.each([
  ["", [`${path} is empty`, expected]],
  ["# later\n", [`${path} is empty`, expected]],
  ["- name: cp-1\n", [`${path} is not a map`, expected]],
  ["text", [`${path} is not a map`, expected]],
  ["machines:\n  source: static\n", [path, '"machines" as its top-level key']],
  ["a: 1\nb: 2\na: 3\n", [`${path}, line 3, column 1:`, "key a ", "twice"]],
  ["a: 1\nb: [\n", [`${path}, line 3, column 1:`, "not valid YAML ("]],
  ["a: 1\n---\na: 1\n", [`${path}, line 2, column 1:`, "second YAML document"]],
  ["a: !secret x\n", [`${path}, line 1, column 4:`, "not valid YAML", "Unresolved tag: !secret"]],
  ["a: 1\nb: *all\n", [`${path}, line 2, column 4:`, '"*all"', "not defined", '"&all"']],
  ["<<: 5\n", [`${path} is not valid YAML`, "Merge sources must be maps"]],
])("rejects a file that contains %j", (text, fragments) => {
  expect(only(withFile(text))).toEqual(problemAt("machines.file", ...fragments));
});

test("never quotes a private key that the file contains", () => {
  const key = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXk\n";
  for (const text of [`a: ${key}`, `a: '${key}`, stringify({ ...machines, sshPrivateKey: key })])
    expect(problems(withFile(text)).join("\n"), text).not.toMatch(/PRIVATE|b3B/);
});

test("refuses a 100 MB file", () => {
  const raw = withFile("");
  truncateSync(path, 100e6);
  expect(only(raw)).toContain(`${path} is larger than the limit of 16 MiB`);
});

const levels = (count: number, value: (alias: string) => string, first = "{ a: 1 }") =>
  Array.from({ length: count }, (_, i) => `k${i}: &k${i} ${i === 0 ? first : value(`*k${i - 1}`)}`).join("\n");

test.each([
  ["nested merge keys", levels(40, (alias) => `{ <<: [${alias}, ${alias}] }`), "500,000"],
  ["nested aliases", levels(40, (alias) => `[${alias}, ${alias}]`), "500,000"],
  ["aliases of a long string", levels(12, (alias) => `[${alias}, ${alias}]`, "x".repeat(100_000)), "16 MiB"],
  ["a long chain of merge keys", levels(500, (alias) => `{ <<: ${alias} }`), "100 levels"],
  ["an alias of itself", "a: &a { <<: *a }", "100 levels"],
  ["millions of short entries", `[${"1,".repeat(3e6)}]`, "1,000,000"],
  ["millions of syntax errors", "]".repeat(3e6), "1,000,000"],
])("refuses %s, and names the limit", (_, text, limit) => {
  expect(only(withFile(text))).toContain(limit);
});

test("reads 10,000 machines that share settings through a merge key", () => {
  const list = Array.from({ length: 10_000 }, (_, i) => `  - { <<: *all, name: w-${i}, hostKey: ${"A".repeat(560)} }`);
  const { raw, unread } = placeMachines(
    withFile(`all: &all { user: a, labels: { a: b } }\nlist:\n${list.join("\n")}`),
    directory,
  );
  expect(unread).toEqual([]);
  expect(raw.machines).toHaveProperty("list.9999.labels", { a: "b" });
});
