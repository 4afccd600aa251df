import type * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import type { z } from "zod";
import type { KubeadmClusterArgs, StaticMachine } from "../../../components";
import { supportedVersions } from "../../../components/kubeadm/versions/supported";
import type { AwsMachinesArgs } from "../../../components/machines/aws/options";
import type { LabMachine } from "../../../lab/machines/machines";
import type { AwsConfig } from "../../../stacks/program/machine-providers/aws/schema";
import type { LabConfig } from "../../../stacks/program/machine-providers/lab/schema";
import type { StaticConfig } from "../../../stacks/program/machine-providers/static/schema";
import { machinesFileSchema } from "../../../stacks/program/machines-file";
import { type Config, configSchema } from "../../../stacks/program/schema";
import { textOf } from "../../support/docs";

/** Removes Outputs and Promises from a component's argument type, because a configuration file cannot contain them. */
type Plain<T> = T extends pulumi.OutputInstance<unknown> | Promise<unknown>
  ? never
  : T extends object
    ? { [K in keyof T]: Plain<T[K]> }
    : T;
/** The path of every key in a type. Skips maps, because the user chooses their keys. */
type Keys<T> = T extends readonly (infer Element)[]
  ? Keys<Element>
  : T extends object
    ? string extends keyof T
      ? never
      : { [K in keyof T & string]-?: K | `${K}.${Keys<NonNullable<T[K]>>}` }[keyof T & string]
    : never;
type Only<A, B> = [Exclude<Keys<A>, Keys<B>>] extends [never] ? "none" : Exclude<Keys<A>, Keys<B>>;
type Same<A, B> = [A, B] extends [B, A] ? "same" : "different";

/** Compiles only if both types have the same keys and value types. Otherwise the compiler names the extra keys. */
function agree<Schema, Args>(inSchema: Only<Schema, Args>, inArgs: Only<Args, Schema>, values: Same<Schema, Args>) {
  expect([inSchema, inArgs, values]).toEqual(["none", "none", "same"]);
}

test("the configuration schema has the same keys and value types as the component arguments", () => {
  type Machines = "controlPlanes" | "loadBalancers" | "etcdMachines" | "workerPools";
  type Options = Plain<Omit<KubeadmClusterArgs, Machines>>;
  agree<Omit<Config["cluster"], "name">, Omit<Options, "authorities">>("none", "none", "same");
  agree<Config["authorities"], Options["authorities"]>("none", "none", "same");
  agree<StaticConfig["controlPlanes"], StaticMachine[]>("none", "none", "same");
  agree<LabConfig["controlPlanes"], LabMachine[]>("none", "none", "same");
  type Pools = Plain<Required<KubeadmClusterArgs>["workerPools"][number]>;
  agree<Omit<LabConfig["workerPools"][number], "machines">, Omit<Pools, "machines">>("none", "none", "same");
  type Lists = "controlPlanes" | "etcd" | "loadBalancers";
  type Given = "cluster" | "workers" | "proxy" | "cloudProvider" | "protect" | "backupsTo" | "backupsWriteOnly";
  type OnAws = Plain<AwsMachinesArgs>;
  agree<Omit<AwsConfig, "source" | "ssh" | "workerPools" | Lists>, Omit<OnAws, Given | Lists>>("none", "none", "same");
  agree<AwsConfig["controlPlanes"], OnAws["controlPlanes"]>("none", "none", "same");
});

/** Matches the paths of the other machine lists. They have the same keys as `machines.controlPlanes`. */
const lists = /^machines\.(loadBalancers|etcd|workerPools\.machines)\./;

/** The path of every key in a schema, with the allowed values if the key is an enumeration. */
function keysOf(schema: z.core.$ZodType, path = ""): { path: string; values: string[] }[] {
  const { def } = schema as z.ZodType & { def: Record<string, never> };
  const at = path.replace(lists, "machines.controlPlanes.");
  if ("innerType" in def) return keysOf(def.innerType, path);
  if ("element" in def) return keysOf(def.element, path);
  if ("options" in def) return (def.options as z.ZodType[]).flatMap((option) => keysOf(option, path));
  if (!("shape" in def)) return [{ path: at, values: Object.values(def.entries ?? {}) }];
  const below = Object.entries<z.ZodType>(def.shape).flatMap(([key, each]) =>
    keysOf(each, path ? `${path}.${key}` : key),
  );
  return path ? [{ path: at, values: [] }, ...below] : below;
}

const schemaKeys = [...keysOf(configSchema), ...keysOf(machinesFileSchema, "machines")];
const paths = new Set(schemaKeys.map(({ path }) => path));

const page = "docs/getting-started.md";

/** The rows of the table of configuration keys in the docs, with the words in backticks from the first two cells. */
const rows = [...textOf(page).matchAll(/^\| [Kk]ey.*\n\|[-| ]+\n((?:\|.*\n)+)/gm)].flatMap(([, table]) =>
  table
    .trim()
    .split("\n")
    .map((line) => {
      const [first, second] = line.split(" | ");
      const code = (cell: string) => [...cell.matchAll(/`([^`]+)`/g)].map(([, word]) => word);
      return { keys: code(first), words: code(second) };
    }),
);

test(`every key in the table of ${page} exists`, () => {
  expect(rows.length).toBeGreaterThan(10);
  expect(rows.flatMap(({ keys }) => keys).filter((key) => !paths.has(key))).toEqual([]);
  // If a configuration key has nested keys, each word in backticks in its description must be a key or a valid value.
  for (const { keys, words } of rows) {
    const below = schemaKeys.filter(({ path }) => keys.some((key) => path.startsWith(`${key}.`)));
    const known = [...paths, ...below.flatMap(({ path, values }) => [...path.split("."), ...values])];
    if (below.length > 0)
      expect(
        words.filter((word) => !known.includes(word)),
        keys.join(),
      ).toEqual([]);
  }
});

test(`${page} lists the supported Kubernetes versions`, () => {
  expect(textOf(page)).toContain(`| \`cluster.kubernetesVersion\` | ${supportedVersions()} |`);
});
