import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { kubeadmHa } from "../../../cli/commands";
import { type Command, listCommands } from "../../../cli/lib/command";
import { runCommand } from "../../../cli/lib/parser";
import { runCli } from "../../support/cli";
import { textOf } from "../../support/docs";
import { root } from "../../support/place";

/** Parses a command line with the real declarations, and returns what the command would receive. */
async function parse(line: string) {
  let received: object | undefined;
  const recording = (command: Command, words: string[]): Command => ({
    ...command,
    subcommands: command.subcommands.map((each) => recording(each, [...words, each.name])),
    run:
      command.run &&
      (async (flags, args) => {
        received = { command: words.join(" "), flags, args };
        return 1;
      }),
  });
  expect(await runCommand(recording(kubeadmHa, []), line.split(" "))).toBe(1);
  return received;
}

async function printedBy(...args: string[]): Promise<string> {
  const parts: string[] = [];
  const spy = vi.spyOn(process.stdout, "write").mockImplementation((part) => parts.push(`${part}`) > 0);
  onTestFinished(() => spy.mockRestore());
  expect(await runCli(...args)).toBe(0);
  return parts.join("");
}

const [, ...commands] = listCommands(kubeadmHa);

test("each folder of cli/ is a command, except lib/", () => {
  const folders = readdirSync(join(root, "cli"), { withFileTypes: true }).filter((entry) => entry.isDirectory());
  expect(folders.map(({ name }) => name).sort()).toEqual(
    [...kubeadmHa.subcommands.map(({ name }) => name), "lib"].sort(),
  );
});

describe("help", () => {
  test.each([[[]], [["-h"]], [["--help"]], [["help"]]])("%j lists the commands", async (args) => {
    const text = await printedBy(...args);
    for (const { name } of kubeadmHa.subcommands) expect(text).toMatch(new RegExp(`^  ${name} `, "m"));
  });

  test.each(commands.map(({ words }) => words.join(" ")))("%s has the same help in each spelling", async (name) => {
    const words = name.split(" ");
    const text = await printedBy("help", ...words);
    expect(text).toMatch(new RegExp(`^Usage: kubeadm-ha ${name} .*Exit status: 0`, "s"));
    expect([await printedBy(...words, "-h"), await printedBy(...words, "--help")]).toEqual([text, text]);
  });

  test("the main help names Pulumi's commands", async () => {
    expect((await printedBy("--help")).replaceAll("\n", " ")).toMatch(/'pulumi up'.*'pulumi destroy'/);
  });

  test("--help wins over the other arguments, so that nothing runs", async () => {
    expect(await printedBy("restore", "latest", "--yes", "--help")).toContain("Usage: kubeadm-ha restore");
  });

  test.each(commands.flatMap(({ command }) => command.examples ?? []))("the example %s is valid", async (example) => {
    const [, line] = /kubeadm-ha ([^|>)]*)/.exec(example) ?? [];
    expect(await parse(line.trim())).toMatchObject({ command: expect.stringContaining(line.split(" ")[0]) });
  });
});

test.each(["version", "--version"])("%s prints the version of the package", async (word) => {
  expect(await printedBy(word)).toBe(`${JSON.parse(textOf("package.json")).version}\n`);
});

test.each([
  ["--stack prod status", "status", { stack: "prod" }, []],
  ["-s a --cluster blue --json status --stack=b", "status", { stack: "b", cluster: "blue", json: true }, []],
  ["--stack backup init", "init", { stack: "backup" }, []],
  ["init --ssh a,b --ssh c", "init", { stack: "prod", ssh: ["a,b", "c"] }, []],
  ["-o markdown plan -", "plan", { output: "markdown" }, ["-"]],
  [
    "kubeconfig --role view -n shop issue a",
    "kubeconfig issue",
    { role: "view", namespace: "shop", ttl: "24h" },
    ["a"],
  ],
  ["-s a kubeconfig -o json list", "kubeconfig list", { stack: "a", output: "json" }, []],
  ["kubeconfig issue list --merge", "kubeconfig issue", { merge: true, ttl: "24h" }, ["list"]],
  ["certs --kubeconfig new.yaml renew --output text", "certs renew", { kubeconfig: "new.yaml", output: "text" }, []],
  ["reboot a --if-needed b --command=--x", "reboot", { "if-needed": true, command: "--x" }, ["a", "b"]],
  ["backup --list remote", "backup", { list: true }, ["remote"]],
  ["backup list remote --json", "backup list", { json: true }, ["remote"]],
  ["certs list -s a", "certs list", { stack: "a" }, []],
  ["reboot -y", "reboot", { yes: true }, []],
  ["status --debug", "status", { debug: true }, []],
  ["--debug kubeconfig list", "kubeconfig list", { debug: true }, []],
  ["restore -- --odd-name", "restore", {}, ["--odd-name"]],
])("parses %s", async (line, command, flags, args) => {
  expect(await parse(line)).toEqual({ command, flags, args });
});

test.each([
  ["stauts", /'stauts' \(did you mean status\?\)/],
  ["status --jsno", /'--jsno' \(did you mean --json\?\); see 'kubeadm-ha status --help'/],
  ["reboot --bogus", /^unknown option '--bogus'; see 'kubeadm-ha reboot --help'$/],
  ["reboot --role master", /--role "master".*control-plane/],
  ["repair --rerun all", /--rerun "all".*addons/],
  ["--stack prod", /expected a command/],
  ["--json reboot --yes", /--json does not apply to 'kubeadm-ha reboot'/],
  ["-o table status", /--output "table".*text, json/],
  ["status --json -o text", /--json cannot be combined with --output text/],
  ["certs renew -o json", /--output "json"/],
  ["certs --kubeconfig new.yaml", /--kubeconfig does not apply/],
  ["certs renw", /"renw"; expected: list, renew/],
  ["kubeconfig --file --merge", /--file=--merge/],
  ["backup --json", /add --list/],
  ["backup --list a b", /too many arguments/],
  ["repair --json -y", /--yes cannot be combined with JSON/],
  ...["destroy", "reset", "delete"].map((verb) => [verb, /^(?!.*did you mean).*run 'pulumi destroy'/]),
  ...["up", "apply --yes", "--stack prod upgrade"].map((verb) => [verb, /^(?!.*did you mean).*run 'pulumi up'/]),
  ...["restor", "restart", "rebot", "replac", "repar", "dril", "defra"].map((word) => [
    word,
    /^unknown command '\w+'; see/,
  ]),
  ["defrag cp-1", /too many arguments/],
  ["completion csh", /"csh".*bash, zsh, fish/],
])("refuses %s", async (line, message) => {
  await expect(runCli(...line.split(" "))).rejects.toThrow(message);
});

test("every command with JSON output accepts -o json and --json", async () => {
  const names = commands.filter(({ command }) => command.flags.output?.choices?.includes("json"));
  expect(names.map(({ words }) => words.join(" ")).sort()).toEqual([
    "backup",
    "backup list",
    "certs",
    "certs list",
    "check",
    "drill",
    "kubeconfig list",
    "plan",
    "repair",
    "status",
  ]);
  for (const { words } of names) {
    expect(await parse(`${words.join(" ")} -o json`)).toMatchObject({ flags: { output: "json" } });
    expect(await parse(`${words.join(" ")} --json`)).toMatchObject({ flags: { json: true } });
  }
});

// A flag can precede its command, so the parser and the completion scripts must know its form without the command.
test("a flag takes a value either in all commands or in none", () => {
  const flags = commands.flatMap(({ command }) => Object.entries(command.flags));
  const valued = flags.filter(([, { value }]) => value).map(([name]) => name);
  expect(flags.filter(([name, { value }]) => !value && valued.includes(name))).toEqual([]);
});
