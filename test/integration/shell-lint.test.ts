// The rules of the shell linter, with the real shfmt: on small samples, and on mutations of the product's scripts.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are bash code

import { beforeAll, describe, expect, test } from "vitest";
import { readStateFiles } from "../../tools/shell-lint/check-state-files";
import { lint, readScripts } from "../../tools/shell-lint/lint";
import type { Script } from "../../tools/shell-lint/script";
import { readSources, readSuppliedNames } from "../../tools/shell-lint/sources";
import { createParser, type Parse } from "../../tools/shell-lint/syntax";
import { root } from "../support/place";
import { output } from "../support/process";

const sources = readSources();
let parse: Parse;
beforeAll(async () => {
  parse = createParser((await output(["lab/shfmt", "--path"], { cwd: root, deadline: 600 })).trim());
});

describe("samples", () => {
  const library = "# Sourced, never run.\n";
  const known = { stateFiles: [], suppliedNames: new Set(["nodes", "way", "unlisted"]) };
  let loader: Script[];
  beforeAll(async () => {
    const files = ["components/shell/load.sh", "components/shell/cause.sh"].map((path) => [path, sources[path]]);
    // Some file must set the optional parameters that load.sh reads.
    const parameters = ["components/parameters.sh", `${library}CAUSE= PROGRESS= PAUSE= FIX=`];
    loader = await readScripts(Object.fromEntries([...files, parameters]), parse);
  });

  /** Lints a script, whose code starts in line 2, and libraries by name. */
  async function lintSample(code: string, libraries: Record<string, string> = {}): Promise<string[]> {
    const files = {
      "components/main.sh": `. "/shell/load.sh"\n${code}`,
      ...Object.fromEntries(Object.entries(libraries).map(([name, text]) => [`components/${name}.sh`, library + text])),
    };
    const problems = lint([...loader, ...(await readScripts(files, parse))], known);
    return problems.filter((problem) => !problem.startsWith("components/shell/load.sh"));
  }
  const only = (pattern: RegExp) => [expect.stringMatching(pattern)];

  test.each([
    "NAME",
    'echo "$(NAME)"',
    "cat <(NAME)",
    "cat <<END\n$(NAME)\nEND",
    'poll 5 "the node" NAME',
    'attempt poll 5 "the node" NAME',
    'retry() { poll 5 "$1" "${@:2}"; }; retry "the node" NAME',
    'run() { local hook=$2; "$hook"; }; run x NAME',
    'CAUSE="NAME $HOME" poll 5 "the node" true',
    "trap '[ $? = 0 ] || NAME' EXIT",
    'trap "NAME $HOME" EXIT',
    'steps=(true); steps+=(NAME); for step in "${steps[@]}"; do "$step"; done',
    "export -f NAME",
  ])("a misspelled function is found in: %s", async (code) => {
    const lintWith = (name: string) => lintSample(`tidy() { :; }; ${code.replace("NAME", name)}`);
    expect(await lintWith("tidy")).toEqual([]);
    expect(await lintWith("tidi")).toEqual(only(/^components\/main.sh:[23]: tidi is not a function.*correct the name/));
  });

  test.each(["timeout -k 1 5 NAME", "xargs -r timeout 5 NAME", "bash -c 'NAME'", 'f() { timeout 5 "$@"; }; f NAME'])(
    "a misspelled binary is found in: %s",
    async (code) => {
      expect(await lintSample(code.replace("NAME", "curl"))).toEqual([]);
      expect(await lintSample(code.replace("NAME", "crul"))).toEqual(only(/main.sh:2: crul is not/));
    },
  );

  test("a binary cannot run a function", async () => {
    expect(await lintSample("tidy() { :; }; timeout 5 tidy")).toEqual(only(/timeout cannot run the function tidy/));
  });

  test("a library that is loaded only indirectly does not count", async () => {
    const libraries = { a: "load b", b: "B=1; b_run() { :; }" };
    expect(await lintSample('load a b\nb_run "$B"', libraries)).toEqual([]);
    expect(await lintSample('load a\nb_run "$B"', libraries)).toEqual([
      expect.stringMatching(/main.sh:3: b_run .* add 'load b'/),
      expect.stringMatching(/main.sh:3: \$B .* add 'load b'/),
    ]);
  });

  test("a missing library and a cycle are errors", async () => {
    expect(await lintSample("load a")).toEqual(only(/main.sh:2: a is not a library/));
    expect(await lintSample("load a", { a: "load b", b: "load a" })).toEqual([
      expect.stringMatching(/a.sh:2: b loads this file/),
      expect.stringMatching(/b.sh:2: a loads this file/),
    ]);
  });

  test.each([
    '"$(cat file)"',
    'read -r name; "$name"',
    'f() { "phase_$1"; }; f "$@"',
    'f() { [ -z "$1" ] || shift; "$1"; }; f true true',
    'poll 5 "the node" "$(cat file)"',
  ])("a computed command that cannot be worked out is an error: %s", async (code) => {
    expect(await lintSample(code)).toEqual(only(/main.sh:2: cannot work out .*# lint: calls/));
  });

  test("the names in a `calls` comment are checked in place of the computed command", async () => {
    const code = (names: string) => `a_run() { :; }\n# lint: calls ${names}  # a reason\n"$(cat file)_run"`;
    expect(await lintSample(code("a_run"))).toEqual([]);
    expect(await lintSample(code("{a,b}_run"))).toEqual(only(/main.sh:3: b_run is not/));
  });

  test("a script must provide what a library requires, if it reaches that code", async () => {
    const libraries = { a: '# lint: requires guard NODE\na_run() { guard "$NODE"; }' };
    expect(await lintSample("load a", libraries)).toEqual([]);
    expect(await lintSample("load a\nguard() { :; }; NODE=x; a_run", libraries)).toEqual([]);
    expect(await lintSample("load a\na_run", libraries)).toEqual([
      expect.stringMatching(/a.sh:3: guard is needed by components\/main.sh/),
      expect.stringMatching(/a.sh:3: \$NODE is needed by components\/main.sh/),
    ]);
  });

  test.each([
    'f() { local node; g; }; g() { echo "$node"; }',
    'read -r node; mapfile -t list; exec {lock}>file; echo "$node ${list[0]} $lock"',
    'f() { echo "${LIMIT:-5}"; }; LIMIT=1 f',
    '# lint: external NODE\necho "$NODE"',
  ])("the variables are set in: %s", async (code) => {
    expect(await lintSample(code)).toEqual([]);
  });

  test.each([
    'echo "$node"',
    "echo $((node + 1))",
    'echo "${node:-}"',
    "trap 'echo \"$node\"' EXIT",
    'f() { local node; node=1; }; g() { echo "$node"; }',
  ])("a variable is not set in: %s", async (code) => {
    expect(await lintSample(code)).toEqual(only(/main.sh:2: \$node is not set/));
  });

  test.each([
    ['echo >"$INPUT/found"; cat "$INPUT/NAME"', "found"],
    ['FILE=$INPUT/found; cp /a "$FILE"; [ -f "$INPUT/NAME" ]', "found"],
    ['# lint: creates found\ncat "$INPUT"/{NAME,found}', "found"],
    ['load a\ncat <"$INPUT/NAME"', "nodes"],
    ['load a\ncat "$INPUT/software/NAME"', "way"],
  ])("a misspelled input file is found in: %s", async (code, name) => {
    const lintWith = (text: string) => lintSample(code.replace("NAME", text), { a: "# Input: nodes, software/.\n" });
    expect(await lintWith(name)).toEqual([]);
    expect(await lintWith(`${name}s`)).toEqual(only(/main.sh:[23]: \$INPUT\/\S+ is neither written/));
  });

  test("an input file must be in a header, even if the TypeScript code has its name", async () => {
    expect(await lintSample('cat "$INPUT/unlisted"')).toEqual(only(/list it after 'Input:'/));
  });

  test("a syntax error names the file and the line", async () => {
    await expect(lintSample("if true")).rejects.toThrow(/components\/main.sh:2:/);
  });
});

// `make check` lints the unchanged scripts.
describe("the product's scripts", () => {
  const known = { stateFiles: readStateFiles(), suppliedNames: readSuppliedNames() };
  let scripts: Script[];
  beforeAll(async () => {
    scripts = await readScripts(sources, parse);
  });

  const [keys, health] = ["components/rollout/keys.sh", "cli/lib/facts/health.sh"];
  test.each([
    ["a misspelled call", keys, "rollback_restore", "rollback_restor", /keys.sh:\d+: rollback_restor is not/],
    ["a missing load", keys, " shell/host/rollback", "", /keys.sh:\d+: rollback_keep .* 'load shell\/host\/rollback'/],
    ["a missing part function", keys, "keys_undo()", "keys_back()", /control-plane.sh:\d+: keys_undo \(computed at/],
    ["an unset variable", keys, "KEYS_PARTIAL=", "KEYS_PART=", /keys.sh:\d+: \$KEYS_PARTIAL is not set/],
    ["a missing callback", "components/rollout/worker.sh", "guard()", "check()", /guard is needed by .*worker.sh/],
    ["a missing phase", "cli/restore/restore.sh", "phase_clean_up()", "phase_clean()", /phase_clean_up \(computed/],
    ["a missing check", "cli/lib/check/check.sh", "{cidrs,", "{cidr,", /check.sh:\d+: network_cidr is not/],
    ["a missing backend function", "components/shell/host/dnf.sh", "dnf_version()", "dnf_v()", /dnf_version \(comp/],
    ["a misspelled state file", health, "$STATE/renewal-error", "$STATE/renewal-eror", /renewal-eror is not a state/],
    ["a misspelled constant", keys, "/placing-keys", "/placing-key", /keys.sh:\d+: \$STATE\/placing-key is not/],
    [
      "a misspelled file in a folder",
      "components/shell/host/operation.sh",
      "reboot/started",
      "reboot/start",
      /no other/,
    ],
    ["an unlisted reader", health, "echo end", 'cat "$STATE/cas"', /health.sh:\d+: .* among the readers of cas/],
    [
      "a misspelled input file",
      "components/rotation/check.sh",
      "$INPUT/nodes",
      "$INPUT/node",
      /\$INPUT\/node is neither/,
    ],
    ["load.sh in a standalone script", health, "echo end", "say end", /health.sh:\d+: say /],
    ["load.sh in a standalone script's library", health, "echo end", "operation_claim x", /fail is needed by .*health/],
  ])("fail with %s", async (_, path, before, after, problem) => {
    const [mutated] = await readScripts({ [path]: sources[path].replace(before, after) }, parse);
    const problems = lint(
      scripts.map((script) => (script.path === path ? mutated : script)),
      known,
    );
    expect(problems).toContainEqual(expect.stringMatching(problem));
  });
});
