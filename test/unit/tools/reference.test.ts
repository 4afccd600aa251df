import { join } from "node:path";
import { expect, test } from "vitest";
import { kubeadmHa } from "../../../cli/commands";
import { commandsPage } from "../../../tools/reference/commands-page";
import { componentsPage } from "../../../tools/reference/components-page";
import { configurationPage } from "../../../tools/reference/configuration-page";
import { declarationsIn } from "../../../tools/reference/declarations";
import { stackSchema } from "../../../tools/reference/stack-schema";
import { filesLike, textOf } from "../../support/docs";
import { root } from "../../support/place";

const sources = filesLike("components/*.ts", "stacks/program/machine-providers/*.ts", "lab/machines/*.ts");
const declared = declarationsIn(sources.map((file) => join(root, file)));
const schema = stackSchema(declared);

/** The names of the component classes that this package exports. */
const components = ["components/index.ts", "components/aws.ts"]
  .flatMap((file) => textOf(file).match(/\w+(?=Args\b)/g) ?? [])
  .filter((name) => declared[name]);

/** The keys of a schema that have no description, at any depth. */
function undescribed(node: unknown, under = ""): string[] {
  if (typeof node !== "object" || node === null) return [];
  return Object.entries(node).flatMap(([name, each]) => [
    ...(under === "properties" && !each.description && each.const === undefined ? [name] : []),
    ...undescribed(each, name),
  ]);
}

test("every configuration key has a description", () => {
  expect(undescribed(schema.definitions)).toEqual([]);
});

// `npm run reference` regenerates these files. Read the diff to see how a change appears to users.
test.each([
  ["stacks/schema.json", `${JSON.stringify(schema, null, 2)}\n`],
  ["docs/reference/configuration.md", configurationPage(schema)],
  ["docs/reference/commands.md", commandsPage(kubeadmHa)],
  ["docs/reference/components.md", componentsPage(declared, components)],
])("%s is up to date", async (file, text) => {
  await expect(text).toMatchFileSnapshot(join(root, file));
});
