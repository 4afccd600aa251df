import { isTree, parseYaml } from "../util/yaml";

/** The stack program and the component both validate each manifest, and a manifest can have megabytes. */
const checked = new Map<string, string | undefined>();

/**
 * Checks that the text consists of Kubernetes objects. The result continues a message that starts with the name of the
 * manifest. It quotes no value, because manifests may contain secrets.
 */
export function manifestProblem(text: string): string | undefined {
  if (!checked.has(text)) checked.set(text, firstProblem(text));
  return checked.get(text);
}

function firstProblem(text: string): string | undefined {
  // Helm charts can render a key twice, which kubectl accepts.
  const parsed = parseYaml(text, { uniqueKeys: false });
  if ("problems" in parsed) return parsed.problems[0];
  const objects = parsed.documents.flatMap((each) =>
    isTree(each) && `${each.kind}`.endsWith("List") && Array.isArray(each.items) ? each.items : [each],
  );
  const expected = "expected: Kubernetes objects, each with apiVersion, kind and metadata.name";
  if (objects.length === 0) return ` is empty; ${expected}`;
  const wrong = objects.findIndex(
    (each) => ![each?.apiVersion, each?.kind, each?.metadata?.name].every((field) => typeof field === "string"),
  );
  return wrong < 0 ? undefined : ` has an incomplete object at position ${wrong + 1}; ${expected}`;
}

/** Whether the manifests contain a Kubernetes Secret. */
export function hasSecretObject(text: string): boolean {
  return /\bkind["']?\s*:\s*["']?Secret\b/.test(text);
}
