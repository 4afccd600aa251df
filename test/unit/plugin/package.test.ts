import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { beforeAll, expect, test } from "vitest";
import * as aws from "../../../components/aws";
import * as components from "../../../components/index";
import packageJson from "../../../package.json";
import { packageSchema } from "../../../plugin/schema";
import type { Any } from "../../support/model";
import { root } from "../../support/place";

let schema: Any;
beforeAll(() => {
  schema = packageSchema(root, { ...packageJson, version: "0.0.0" }, components);
});

const types = (): [string, Any][] => [
  ...Object.entries(schema.resources as Any).flatMap(([token, resource]: [string, Any]): [string, Any][] => [
    [`${token} input`, resource.inputProperties],
    [`${token} output`, resource.properties],
  ]),
  ...Object.entries(schema.types as Any).map(([token, type]: [string, Any]): [string, Any] => [token, type.properties]),
];

// These snapshots make additions to the public API visible in code review. A different test rejects breaking changes:
// test/integration/releases.test.ts.
test("the package schema for other languages matches its snapshot", async () => {
  await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot("../../fixtures/public-api/schema.json");
});

test("the exported names match their snapshot", async () => {
  const exported = {
    "kubeadm-ha": names("components/index"),
    "kubeadm-ha/aws": names("components/aws"),
    "kubeadm-ha/policies": names("policies/policies"),
  };
  await expect(`${JSON.stringify(exported, null, 2)}\n`).toMatchFileSnapshot("../../fixtures/public-api/exports.json");
  for (const [file, values] of [
    ["components/index", components],
    ["components/aws", aws],
  ] as const)
    expect(names(file)).toEqual(expect.arrayContaining(Object.keys(values)));
});

/** The names that a public module exports, including types. Skips npm packages, because the AWS package is large. */
function names(file: string): string[] {
  const path = join(root, `${file}.ts`);
  const options: ts.CompilerOptions = { noLib: true, types: [], module: ts.ModuleKind.CommonJS };
  const host = ts.createCompilerHost(options);
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) =>
      text.startsWith(".") ? ts.resolveModuleName(text, from, options, host) : { resolvedModule: undefined },
    );
  const program = ts.createProgram([path], options, host);
  const source = program.getSourceFile(path);
  const module = source && program.getTypeChecker().getSymbolAtLocation(source);
  return (module ? program.getTypeChecker().getExportsOfModule(module) : []).map(({ name }) => name).sort();
}

test("package.json has the version of the next release, according to CHANGELOG.md", () => {
  const headings = readFileSync(join(root, "CHANGELOG.md"), "utf8").match(/(?<=^## )\S+/gm) ?? [];
  const numbers = (version: string) => version.split(/\W/).slice(0, 3).map(Number);
  const [major, minor, patch] = numbers(packageJson.version);
  const [next, last] = headings;
  if (next !== "Unreleased") return expect(next).toBe(packageJson.version);
  const [lastMajor, lastMinor, lastPatch] = numbers(last);
  expect(major - lastMajor || minor - lastMinor || patch - lastPatch).toBeGreaterThan(0);
});

test("every property and type has a description without TypeScript-specific links or defaults", () => {
  for (const [type, properties] of types())
    for (const [name, { description }] of Object.entries(properties ?? {}) as [string, Any][])
      expect(description, `${type}.${name}`).toMatch(/^(?!.*(\[object|\{@link|Default: [A-Z]\w+\.[A-Z]))(.{5})/s);
  expect(schema.types["kubeadm-ha:index:Ssh"].properties.user.description).toMatch(/Default: "root"\.$/);
  for (const [token, { description }] of Object.entries({ ...schema.types, ...schema.resources }) as [string, Any][])
    expect(description, token).toMatch(/.{10}/);
});

test("keys and kubeconfigs are secrets", () => {
  const found = types().flatMap(([type, properties]) =>
    Object.entries(properties ?? {})
      .filter(([name]) => /privateKey|kubeconfig$|password/i.test(name))
      .map(([name, property]: [string, Any]) => ({ name: `${type}.${name}`, secret: property.secret })),
  );
  expect(found.length).toBeGreaterThan(3);
  expect(found.filter(({ secret }) => secret !== true)).toEqual([]);
});

test("arguments that contain addresses or keys accept outputs, but names and versions do not", () => {
  const { controlPlanes, workerPools, kubernetesVersion } =
    schema.resources["kubeadm-ha:index:KubeadmCluster"].inputProperties;
  for (const list of [controlPlanes, workerPools]) {
    expect(list.plain).toBeUndefined();
    expect(list.items.plain).toBeUndefined();
  }
  expect(kubernetesVersion.plain).toBe(true);
  const { address, ssh, name } = schema.types["kubeadm-ha:index:Machine"].properties;
  expect([address.plain, ssh.plain, name.plain]).toEqual([undefined, undefined, true]);
});
