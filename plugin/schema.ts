import { dirname, join } from "node:path";
import { Analyzer } from "@pulumi/pulumi/provider/experimental/analyzer.js";
import { getPulumiComponents } from "@pulumi/pulumi/provider/experimental/provider.js";
import { generateSchema } from "@pulumi/pulumi/provider/experimental/schema.js";
import ts from "typescript";
import type { Property } from "./arguments";
import { markSecretOptions } from "./secret-options";

/** The fields of package.json that the schema uses. */
interface Manifest {
  name: string;
  version: string;
  description: string;
  license: string;
}

/** Properties with these names are marked as secret in every type. */
const secrets = [
  "privateKey",
  "privateKeyPassphrase",
  "privateKeyPem",
  "caKey",
  "password",
  "clientKey",
  "secretAccessKey",
  "files",
  "kubeconfig",
];

/** A schema property, as the Pulumi SDK infers it from the TypeScript types. */
interface Inferred extends Property {
  description?: string;
  optional?: boolean;
  secret?: boolean;
  items?: Inferred;
  additionalProperties?: Inferred;
}

type Properties = { [name: string]: Inferred };

/**
 * Builds the schema of the component package from the sources in `root`. The Pulumi SDK infers the types. This function
 * adds what the SDK omits: type descriptions, defaults, and which properties are secret.
 */
export function packageSchema(root: string, manifest: Manifest, exported: object): object {
  const folder = join(root, "plugin");
  const main = join(folder, "../components/index.ts");
  // VirtualMachines takes a function, which a program in a different language cannot pass.
  const names = getPulumiComponents(exported).flatMap(({ name }) => (name === "VirtualMachines" ? [] : name));
  const analyzer = new Analyzer(folder, manifest.name, { ...manifest, main }, new Set(names));
  const { components, typeDefinitions, dependencies } = analyzer.analyze();
  const { name, version, description, license } = manifest;
  const schema = generateSchema(name, version, description, components, typeDefinitions, dependencies);
  // Reuse the analyzer's private TypeScript program, because creating a second program would repeat the work.
  const { program } = analyzer as unknown as { program: ts.Program };
  // TypeScript uses forward slashes in paths on every operating system.
  const docs = documentation(program, dirname(main).replaceAll("\\", "/"), exported);
  for (const type of Object.values(schema.types)) if ("properties" in type) markSecretOptions(type.properties, true);
  for (const resource of Object.values(schema.resources)) markSecretOptions(resource.inputProperties, true);
  const inputTypes = typesWithOutputs(schema.types);

  for (const [token, resource] of Object.entries(schema.resources)) {
    const component = token.split(":")[2];
    resource.description = docs[component]?.[""];
    complete(resource.inputProperties, docs[`${component}Args`] ?? {}, inputTypes);
    complete(resource.properties, docs[component] ?? {}, inputTypes);
  }
  const types = Object.entries(schema.types).map(([token, type]) => {
    const own = docs[token.split(":")[2]] ?? {};
    if ("properties" in type) complete(type.properties, own, inputTypes);
    return [withoutArgsSuffix(token), { ...type, description: own[""] }];
  });
  return { ...schema, displayName: "Kubernetes with kubeadm", license, types: Object.fromEntries(types) };
}

/**
 * The types that have a property, at any depth, that accepts an Output. A reference to such a type must not be plain,
 * or programs in other languages could not put an Output inside it.
 */
function typesWithOutputs(types: { [token: string]: object }): string[] {
  const found: string[] = [];
  for (let before = -1; before < found.length; ) {
    before = found.length;
    for (const [token, type] of Object.entries(types)) {
      const properties: Inferred[] = "properties" in type ? Object.values(type.properties as Properties) : [];
      const acceptsOutputs = properties.some((each) => !(each.items ?? each).plain || refersTo(each, found));
      if (acceptsOutputs && !found.includes(token)) found.push(token);
    }
  }
  return found;
}

function refersTo({ $ref, items, additionalProperties }: Inferred, tokens: string[]): boolean {
  return [$ref, items?.$ref, additionalProperties?.$ref].some((ref) =>
    tokens.includes(ref?.split("#/types/")[1] ?? ""),
  );
}

/** Adds descriptions to the properties, marks secrets and inputs, and renames the types that they refer to. */
function complete(properties: Properties | undefined, docs: Docs[string], inputTypes: string[]): void {
  for (const [name, property] of Object.entries(properties ?? {})) {
    property.description = docs[name];
    delete property.optional; // the schema lists the required properties in `required` instead
    if (secrets.includes(name)) property.secret = true;
    const acceptsOutputs = refersTo(property, inputTypes);
    for (const each of [property, property.items, property.additionalProperties]) {
      if (each === undefined) continue;
      if (acceptsOutputs) delete each.plain;
      // TypeScript has no integer type, but all of our numeric options are integers.
      if (each.type === "number") each.type = "integer";
      // Free-form Kubernetes configuration is passed through as a plain value.
      if (each.$ref === "pulumi.json#/Any") each.plain = true;
      if (each.$ref) each.$ref = withoutArgsSuffix(each.$ref);
    }
  }
}

/** Removes `Args` from a type name, because Pulumi's SDK generators append that suffix themselves. */
function withoutArgsSuffix(token: string): string {
  return token.replace(/Args$/, "");
}

/** Descriptions by type name and property name. The key `""` holds the description of the type itself. */
type Docs = { [type: string]: { [property: string]: string } };

/** Extracts the JSDoc comments and defaults from the sources, and replaces names that exist only in TypeScript. */
function documentation(program: ts.Program, components: string, exported: object): Docs {
  const checker = program.getTypeChecker();
  // Types and constants have different names in other languages. Drop the `Args` suffix from linked types, and replace
  // a constant such as `Cni.Flannel` with its value.
  const languageNeutral = (text: string) =>
    text.replace(/\{@link (\w+?)(Args)?\}/g, "$1").replace(/\b([A-Z]\w+)\.([A-Z]\w+)\b/g, (name, type, key) => {
      const value = (Reflect.get(exported, type) as { [key: string]: unknown } | undefined)?.[key];
      return typeof value === "string" ? `"${value}"` : name;
    });
  const text = (symbol: ts.Symbol | undefined) =>
    languageNeutral(
      [
        ts.displayPartsToString(symbol?.getDocumentationComment(checker)).replaceAll("\n", " "),
        ...(symbol?.getJsDocTags(checker) ?? [])
          .filter((tag) => tag.name === "default")
          .map((tag) => `Default: ${ts.displayPartsToString(tag.text).replaceAll("\n", " ").replace(/\.$/, "")}.`),
      ]
        .filter(Boolean)
        .join(" "),
    );
  const docs: Docs = {};
  const own = program.getSourceFiles().filter(({ fileName }) => fileName.startsWith(components));
  for (const node of own.flatMap(({ statements }) => [...statements])) {
    if (!ts.isInterfaceDeclaration(node) && !ts.isClassDeclaration(node) && !ts.isTypeAliasDeclaration(node)) continue;
    if (!node.name) continue;
    const type = checker.getTypeAtLocation(node);
    const symbol = checker.getSymbolAtLocation(node.name);
    const members = ts.isTypeAliasDeclaration(node) ? [] : checker.getPropertiesOfType(type);
    docs[node.name.text] = {
      ...Object.fromEntries(members.map((member) => [member.name, text(member)])),
      "": text(symbol),
    };
  }
  return docs;
}
