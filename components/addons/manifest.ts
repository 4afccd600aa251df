import { notRecovered } from "../util/problems";
import { isTree } from "../util/yaml";
import { documentsIn, ManifestError } from "./documents";

type KubernetesObject = Record<string, unknown>;

/** The stack program and the component both validate each manifest, and a manifest can have megabytes. */
const checked = new Map<string, string | undefined>();

const expected = "expected: Kubernetes objects, each with apiVersion, kind and metadata.name";

/**
 * Checks that the text consists of Kubernetes objects. The result continues a message that starts with the name of the
 * manifest. It quotes no value, because manifests may contain secrets.
 */
export function manifestProblem(text: string): string | undefined {
  if (text === notRecovered) return undefined;
  if (!checked.has(text)) checked.set(text, firstProblem(text));
  return checked.get(text);
}

function firstProblem(text: string): string | undefined {
  try {
    return objectsIn(text).length === 0 ? ` is empty; ${expected}` : undefined;
  } catch (error) {
    if (error instanceof ManifestError) return error.message;
    throw error;
  }
}

/** Returns the objects of a manifest, with each list replaced by its items. Throws a `ManifestError`. */
export function objectsIn(text: string): KubernetesObject[] {
  const lists = new Set<unknown>();
  const collectObjects = (value: unknown, line: number, subject: string): KubernetesObject[] => {
    const refuse = (cause: string): ManifestError => new ManifestError(line, `${subject} ${cause}`);
    if (!isTree(value)) throw refuse(`is not an object; ${expected}`);
    if (!("items" in value)) {
      const cause = incomplete(value);
      if (cause !== undefined) throw refuse(cause);
      return [value];
    }
    const { apiVersion, kind } = value;
    const items = value.items ?? [];
    if (typeof kind !== "string") throw refuse(`has no kind; ${expected}`);
    if (!Array.isArray(items) || (items.length === 0 && !kind.endsWith("List")))
      throw refuse("has the key items, so kubectl reads it as a list; expected: a list of Kubernetes objects");
    // Nested aliases could otherwise expand without a limit.
    if (lists.has(items)) throw refuse("repeats a list through an alias; list each object once");
    lists.add(items);
    // The items of a typed list, such as a ConfigMapList, may omit their type.
    const type = { apiVersion, kind: kind.replace(/List$/, "") || undefined };
    return items.flatMap((item, i) =>
      collectObjects(
        isTree(item) && !item.kind && !item.apiVersion ? { ...item, ...type } : item,
        line,
        `item ${i + 1} of the list`,
      ),
    );
  };
  return documentsIn(text).flatMap(({ value, line }) => collectObjects(value, line, "the document"));
}

function incomplete(object: KubernetesObject): string | undefined {
  const { apiVersion, kind, metadata } = object;
  if ("Pulled" in object && kind === undefined)
    return "is the message that Helm prints when it pulls a chart; delete the lines Pulled and Digest";
  const fields = Object.entries({ apiVersion, kind, "metadata.name": isTree(metadata) ? metadata.name : undefined });
  const missing = fields.filter(([, value]) => value === undefined || value === null || value === "");
  if (missing.length > 0) return `has no ${missing.map(([name]) => name).join(", ")}; ${expected}`;
  const [wrong] = fields.find(([, value]) => typeof value !== "string") ?? [];
  return wrong && `has a value for ${wrong} that is not a string; put it in quotes`;
}

/** Whether the manifests contain a Kubernetes Secret. */
export function hasSecretObject(text: string): boolean {
  return /\bkind["']?\s*:\s*["']?Secret\b/.test(text);
}
