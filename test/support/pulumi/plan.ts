import { isDeepStrictEqual } from "node:util";

/** The output of `pulumi preview --json`. */
export interface Plan {
  steps: PlannedStep[];
  /** The number of steps for each operation. */
  changeSummary: Record<string, number>;
}

interface PlannedStep {
  op: string;
  urn: string;
  oldState?: { inputs?: Inputs };
  newState?: { inputs?: Inputs };
  detailedDiff?: Record<string, unknown> | null;
}

type Inputs = Record<string, unknown>;

/** The extra operations that Pulumi lists for each `replace`. */
const replacementOps = ["create-replacement", "delete-replaced"];

/**
 * Formats a preview for reading and for snapshots. Each changed resource has one line, followed by its changed inputs.
 * Old and new values are shown if they are short and not secret. Resources and inputs are sorted by name.
 */
export function planText({ steps, changeSummary }: Plan): string {
  const changed = steps.filter(({ op }) => op !== "same" && !replacementOps.includes(op));
  const blocks = changed.map((step) => ({ key: keyOf(step.urn), text: blockOf(step) }));
  blocks.sort((a, b) => compare(a.key, b.key));
  return [...blocks.map(({ text }) => text), `unchanged: ${changeSummary.same ?? 0}`, ""].join("\n");
}

const compare = (a: string, b: string) => (a < b ? -1 : Number(a > b));

/** Sorts by name and then by type, which groups the resources of each machine. */
function keyOf(urn: string): string {
  const [, , types, name] = urn.replace("urn:pulumi:", "").split("::");
  return `${name} ${shortType(types)}`;
}

/** Shortens a type, for example to `LoadBalancer`, `remote.Command` or `tls.PrivateKey`. */
function shortType(types: string): string {
  const [name, module, type] = (types.split("$").pop() ?? "").split(":");
  if (name === "kubeadm-ha") return type;
  const folder = module.split("/")[0];
  return `${folder === "index" ? name : folder}.${type}`;
}

function blockOf({ op, urn, oldState, newState, detailedDiff }: PlannedStep): string {
  const [name, type] = keyOf(urn).split(" ");
  const head = `${op} ${type} ${name}`;
  if (op !== "update" && op !== "replace") return head;
  const before = leaves(oldState?.inputs ?? {});
  const after = leaves(newState?.inputs ?? {});
  const differing = [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => !isDeepStrictEqual(before.get(path), after.get(path)),
  );
  // A secret is masked both before and after, so only Pulumi's detailed diff shows whether it changed.
  const hidden = Object.keys(detailedDiff ?? {}).filter(
    (path) => !differing.some((other) => within(other, path) || within(path, other)),
  );
  const lines = [
    ...differing.map((path) => ({ path, line: `${path}${values(before.get(path), after.get(path))}` })),
    ...hidden.map((path) => ({ path, line: path })),
  ];
  lines.sort((a, b) => compare(a.path, b.path));
  return [head, ...lines.map(({ line }) => `    ${line}`), ...runs(op, type, newState?.inputs)].join("\n");
}

/** The command line that an update of a Command resource runs. */
function runs(op: string, type: string, inputs: Inputs = {}): string[] {
  if (op !== "update" || !type.endsWith(".Command")) return [];
  return [`    runs: ${valueText(inputs.update ?? inputs.create)}`];
}

const within = (path: string, other: string) =>
  path === other || path.startsWith(`${other}.`) || path.startsWith(`${other}[`);

/** Flattens inputs into a map from path to scalar or list of scalars. */
function leaves(value: unknown, path = ""): Map<string, unknown> {
  if (Array.isArray(value) && value.some(isObject))
    return new Map(value.flatMap((item, i) => [...leaves(item, `${path}[${i}]`)]));
  if (isObject(value) && !Array.isArray(value))
    return new Map(Object.entries(value).flatMap(([key, item]) => [...leaves(item, step(path, key))]));
  return new Map([[path, value]]);
}

const isObject = (value: unknown) => value !== null && typeof value === "object";

function step(path: string, key: string): string {
  if (!/^\w+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path === "" ? key : `${path}.${key}`;
}

/** Returns `: old => new`. Returns "" if the values are equal, or if either is long, secret or a hash. */
function values(before: unknown, after: unknown): string {
  const [old, now] = [before, after].map(valueText);
  return old === undefined || now === undefined || old === now ? "" : `: ${old} => ${now}`;
}

/** Formats a value. Returns undefined if the value is long, secret or a hash, or differs between runs. */
function valueText(value: unknown): string | undefined {
  if (value === undefined) return "(none)";
  const text = Array.isArray(value) ? `[${value.join(", ")}]` : `${value}`;
  const stable = text
    .replaceAll(/\b(ssh|ecdsa)-\S+ AAAA[\w+/=]+/g, "<host key>")
    .replaceAll("\n", "; ")
    // Remove the trailing shell comment that holds the hash of the command's scripts.
    .replace(/ # \S+ [0-9a-f]{12}$/, "");
  const readable = stable.length <= 160 && value !== "[secret]" && !/\b[0-9a-f]{12}\b/.test(stable);
  return readable ? stable : undefined;
}
