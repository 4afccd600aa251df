const object = (name, rest = "") => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${rest}`;
const json = (name) => JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }, null, "\t");
const [a, b] = [object("a"), object("b")];
const list = (name) => `apiVersion: v1\nkind: List\nitems:\n- ${json(name).replaceAll(/\s/g, "")}\n`;

/** Manifests that kubectl reads completely, with the names of their objects. */
export const readable = [
  ["a list without items", `apiVersion: v1\nkind: List\nitems:\n---\n${a}`, "a"],
  [
    "continuation lines without indentation",
    object("a", '  finalizers: [\n    "a/b"\n  ]\ndata:\n  k: "one\n  two"\n'),
    "a",
  ],
  ["a key that appears twice", object("a", "  labels: {x: p}\n  labels: {x: q}\n"), "a"],
  ["comments and empty documents", `# c\n---\n--- # c\n${a}---\n\n---\n${b}...\n`, "a b"],
  ["a byte order mark and CRLF", `\uFEFF${a}---\n${b}`.replaceAll("\n", "\r\n"), "a b"],
  ["a stream of JSON objects", `${json("a")}\n${json("b")}${json("c")}`, "a b c"],
  ["JSON and YAML documents", `${json("a")}\n---\n${b}---\n${json("c")}\n`, "a b c"],
  ["a typed list", "{apiVersion: v1, kind: ConfigMapList, items: [{metadata: {name: a}}]}", "a"],
  [
    "merge keys, tags and dates",
    "apiVersion: v1\nkind: ConfigMap\nx: &x {name: 2024-01-01}\nmetadata: {<<: *x}\ndata: {k: !ref v}\n",
    "2024-01-01",
  ],
  ["a manifest inside a value", object("a", `data:\n  k: |\n    ---\n${b.replaceAll(/^(?=.)/gm, "    ")}`), "a"],
];

/** Manifests in which kubectl fails or loses an object, with the expected error. */
export const unreadable = [
  ["Helm's message about a pull", `Pulled: example.com/demo:1\nDigest: sha256:00\n---\n${a}`, /line 1: .*Helm/],
  ["files joined without a separator", `${a}${b}`, /line 5: a second object/],
  ["a separator after a missing line break", `${a}# end---\n${b}`, /line 6: a second object/],
  ["joined lists", `${list("a")}${list("b")}`, /line 5: a second object/],
  ["a byte order mark before a separator", `${a}\uFEFF---\n${b}`, /line 5: .*byte order mark/],
  ["carriage returns as line breaks", `${a}---\n${b}`.replaceAll("\n", "\r"), /line 1: .*carriage returns/],
  ["an end marker as the separator", `${a}...\n${b}`, /line 6: a second object/],
  ["an end marker before JSON", `${a}...\n${json("b")}`, /line 5: .*ignores/],
  ["an object on the separator's line", `${a}--- ${json("b")}\n`, /line 5: .*after ---/],
  ["JSON objects in one YAML document", `${a}---\n${json("b")}\n${json("c")}\n`, /line \d+: /],
  ["an object with the key items", `${a}---\n${b}items: []\n`, /line 6: .*items/],
  ["a name that is a number", `${a}---\n# c\n${object("12")}`, /line 7: .*metadata.name.*quotes/],
  [
    "an item without a name",
    "apiVersion: v1\nkind: List\nitems: [{apiVersion: v1, kind: A}]",
    /item 1 .*no metadata.name/,
  ],
  ["a recursive list", "&x {apiVersion: v1, kind: List, items: [*x]}", /alias/],
];
