// Parses the command line and prints the help, with Commander.

import { Command as Commander, CommanderError, Help, InvalidArgumentError, Option } from "commander";
import { type Command, describeFlag, type Flag, formatFlag, listCommands } from "./command";
import { columns } from "./output";
import { explainUnknownCommand } from "./suggestions";

/** Runs the command that `args` selects, and returns its exit status. Throws if the arguments are invalid. */
export async function runCommand(root: Command, args: string[]): Promise<number> {
  let status = 0;
  const parser = createParser(root, [], args, (result) => {
    status = result;
  });
  const asked = args.length === 0 ? ["--help"] : args[0] === "--version" ? ["version"] : args;
  try {
    await parser.parseAsync(asked, { from: "user" });
  } catch (error) {
    // Commander also throws after it has printed the help.
    if (!(error instanceof CommanderError)) throw error;
  }
  return status;
}

function createParser(command: Command, parents: string[], args: string[], done: (status: number) => void): Commander {
  const words = [...parents, command.name];
  const parser: Commander = new Commander(command.name)
    .summary(command.summary)
    .description(command.description.join("\n\n"))
    .enablePositionalOptions()
    .helpOption("-h, --help", "show this help")
    .helpCommand(false)
    .configureHelp({ subcommandTerm: (each) => each.name(), minWidthToWrap: 30 })
    .configureOutput({ writeErr: () => {} })
    .addHelpText("after", ({ error }) => (error ? "" : formatEpilog(command)))
    .exitOverride((error) => {
      if (error.code === "commander.unknownCommand") throw refuseCommand(command, parser.args[0], error);
      if (error.exitCode !== 0) throw new Error(`${explain(error)}; see '${words.join(" ")} --help'`);
      throw error;
    });
  // A flag may also precede the name of its subcommand.
  const inherited = listCommands(command).flatMap((each) => Object.entries(each.command.flags));
  for (const [name, flag] of Object.entries({ ...Object.fromEntries(inherited), ...command.flags })) {
    const isOwn = Object.hasOwn(command.flags, name);
    if (isOwn || parents.length > 0) parser.addOption(createOption(name, flag, args).hideHelp(!isOwn || !!flag.hidden));
  }
  if (command.argument) parser.argument(command.argument.syntax, command.argument.description);
  for (const each of command.subcommands) parser.addCommand(createParser(each, words, args, done));
  const { run } = command;
  if (run)
    parser.allowExcessArguments(command.subcommands.length > 0 && !command.argument).action(async () => {
      const values = checkArguments(command, parser);
      done(await run(collectFlags(command, parser), values));
    });
  return parser;
}

function createOption(name: string, flag: Flag, args: string[]): Option {
  const option = new Option(formatFlag(name, flag), describeFlag(flag));
  if (flag.value === undefined) return option;
  return option.argParser<string | string[]>((value, previous = []) => {
    // An empty shell variable must not turn the next flag, such as --merge, into a value.
    if (/^-./.test(value) && args.includes(value))
      throw new InvalidArgumentError(`If this is the value, write --${name}=${value}`);
    return flag.repeatable ? [...previous, value] : value;
  });
}

function refuseCommand(root: Command, word: string, { message }: CommanderError): Error {
  const [, similar = ""] = /\(Did you mean (?:one of )?(.*)\?\)$/.exec(message) ?? [];
  return new Error(explainUnknownCommand(root, word, similar.split(", ")));
}

function explain({ code, message }: CommanderError): string {
  if (code === "commander.help") return "expected a command";
  return message
    .replace(/^error: /, "")
    .replace("\n(Did", " (did")
    .replace(/\.$/, "");
}

/** Returns the parsers from the root to `parser`. */
function lineage(parser: Commander): Commander[] {
  return [...(parser.parent ? lineage(parser.parent) : []), parser];
}

/** Merges the flags from all positions of the command line, validates them, and adds the defaults. */
function collectFlags({ flags }: Command, parser: Commander): object {
  const chain = lineage(parser);
  const words = chain.map((each) => each.name()).join(" ");
  const given = chain.flatMap((each) =>
    each.options.flatMap((option): [string, unknown][] => {
      const value = each.getOptionValue(option.attributeName());
      return value === undefined ? [] : [[option.name(), value]];
    }),
  );
  for (const [name, value] of given) {
    if (!Object.hasOwn(flags, name)) throw new Error(`--${name} does not apply to '${words}'; see '${words} --help'`);
    requireChoice(`--${name}`, value, flags[name].choices);
  }
  const defaults = Object.entries(flags).flatMap(([name, flag]) => (flag.default ? [[name, flag.default]] : []));
  return Object.fromEntries([...defaults, ...given]);
}

function checkArguments({ argument, subcommands }: Command, { args }: Commander): string[] {
  const actions = subcommands.map(({ name }) => name);
  if (actions.length > 0 && !argument && args.length > 0)
    throw new Error(`unknown action "${args[0]}"; expected: ${actions.join(", ")}, or no action`);
  for (const value of args) requireChoice("the argument", value, argument?.choices);
  return args;
}

function requireChoice(what: string, value: unknown, choices?: readonly string[]): void {
  if (choices && !choices.includes(`${value}`))
    throw new Error(`${what} "${value}" is unknown; expected one of: ${choices.join(", ")}`);
}

function formatEpilog({ lists = {}, examples, exitStatus }: Command): string {
  const section = (title: string, lines: readonly string[]): string =>
    `\n${title}:\n${lines.map((line) => `  ${line}`).join("\n")}`;
  return [
    ...Object.entries(lists).map(([title, entries]) => section(title, columns(Object.entries(entries)))),
    ...(examples ? [section("Examples", examples)] : []),
    `\n${new Help().boxWrap(`Exit status: ${exitStatus}`, process.stdout.columns ?? 80)}`,
  ].join("\n");
}
