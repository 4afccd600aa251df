// The declaration of a command. The parser, the help, the reference page and shell completion are generated from it.

import { enableDebugging } from "./output";

export interface Flag {
  description: string;
  /** The placeholder for the flag's value, such as `FILE`. A flag without it takes no value. */
  value?: string;
  short?: string;
  /** The only valid values. */
  choices?: readonly string[];
  default?: string;
  /** Whether each use adds a value. Otherwise the last use wins. */
  repeatable?: boolean;
  /** Whether the flag exists only for compatibility, and is not documented. */
  hidden?: boolean;
}

export interface Declaration {
  name: string;
  /** Whether the command can stop services or destroy data. It is never suggested for a mistyped command. */
  isDisruptive?: boolean;
  /** One line for the list of commands. */
  summary: string;
  /** Paragraphs, each without line breaks. */
  description: readonly string[];
  /** The positional argument. Its syntax is `<NAME>` if it is required, `[NAME]` or `[NAME...]`. */
  argument?: { syntax: string; description: string; choices?: readonly string[] };
  flags: Readonly<Record<string, Flag>>;
  /** Titled lists that explain the values of flags. */
  lists?: Record<string, Record<string, string>>;
  /** Complete command lines. */
  examples?: readonly string[];
  exitStatus: string;
}

type FlagValue<Declared> = Declared extends { repeatable: true }
  ? string[]
  : Declared extends { value: string }
    ? string
    : boolean;

/** The parsed values of declared flags. A flag that was not given is absent, unless it has a default. */
export type FlagValues<Flags> = { -readonly [Name in keyof Flags]?: FlagValue<Flags[Name]> } & {
  [Name in keyof Flags as Flags[Name] extends { default: string } ? Name : never]: string;
};

/**
 * Runs a command and returns its exit status. A thrown error is printed as `error: …` without a stack trace, and the
 * exit status is then 2. Its message should state what was found, what was expected and what to do.
 */
export type Handler<Flags> = (flags: FlagValues<Flags>, args: string[]) => Promise<number>;

export interface Command extends Declaration {
  /** Absent for the root, which only selects a subcommand. */
  run?(flags: object, args: string[]): Promise<number>;
  subcommands: Command[];
}

/** Every command accepts this flag, but only the main help lists it. */
export const debugFlag: Flag = { description: "log every process that the command starts, and the stack of an error" };

/** Connects a declaration to its code. The code is loaded only if the command runs, which keeps the start fast. */
export function bind<Declared extends Declaration>(
  declaration: Declared,
  load: () => Promise<Handler<Declared["flags"]>>,
  subcommands: Command[] = [],
): Command {
  return {
    ...declaration,
    flags: { ...declaration.flags, debug: { ...debugFlag, hidden: true } },
    subcommands,
    run: async (flags, args) => {
      if ("debug" in flags) enableDebugging();
      return (await load())(flags as FlagValues<Declared["flags"]>, args);
    },
  };
}

/** Returns a command and all commands below it, each with the words that select it. */
export function listCommands(command: Command, words: string[] = []): { command: Command; words: string[] }[] {
  return [{ command, words }, ...command.subcommands.flatMap((each) => listCommands(each, [...words, each.name]))];
}

export function documentedFlags({ flags }: Declaration): [name: string, flag: Flag][] {
  return Object.entries(flags).filter(([, { hidden }]) => !hidden);
}

/** Returns, for example, `-s, --stack <STACK>`. */
export function formatFlag(name: string, { short, value }: Flag): string {
  return `${short ? `-${short}, ` : ""}--${name}${value ? ` <${value}>` : ""}`;
}

/** Returns a flag's description with its valid values and its default. */
export function describeFlag({ description, choices, default: value }: Flag): string {
  return `${description}${choices ? `: ${choices.join(", ")}` : ""}${value ? ` (default: ${value})` : ""}`;
}
