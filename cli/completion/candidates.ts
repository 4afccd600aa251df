// What can follow each command, independent of the shell.

import { type Command, documentedFlags, type Flag, listCommands } from "../lib/command";

/** Fixed words, the names of files, or no suggestion. */
export type Values = readonly string[] | "files" | undefined;

export interface FlagCandidate {
  /** The long name with its dashes, then the short name if there is one. */
  spellings: string[];
  description: string;
  takesValue: boolean;
  values: Values;
}

export interface Candidates {
  /** The words that select the command, without the name of the binary. */
  words: string[];
  subcommands: Command[];
  flags: FlagCandidate[];
  argument: Values;
}

const paths = /FILE|DIRECTORY|BACKUP/;

export function listCandidates(root: Command): Candidates[] {
  const names = root.subcommands.map(({ name }) => name);
  return listCommands(root).map(({ command, words }) => {
    const { syntax = "", choices } = command.argument ?? {};
    const flags = [...documentedFlags(command), ["help", { short: "h", description: "show this help" }] as const];
    return {
      words,
      subcommands: command.subcommands,
      flags: flags.map(([name, flag]) => toCandidate(name, flag)),
      argument: syntax.includes("COMMAND") ? names : suggest(syntax, choices),
    };
  });
}

function toCandidate(name: string, { short, value, choices, description }: Flag): FlagCandidate {
  return {
    spellings: [`--${name}`, ...(short ? [`-${short}`] : [])],
    description: description.replace(/(\. |; | \().*/, ""),
    takesValue: value !== undefined,
    values: suggest(value ?? "", choices),
  };
}

function suggest(placeholder: string, choices?: readonly string[]): Values {
  return choices ?? (paths.test(placeholder) ? "files" : undefined);
}

/** Returns the spellings of all flags that take a value. The word after such a flag is not a command. */
export function listValueFlags(all: Candidates[]): string[] {
  return [...new Set(all.flatMap(({ flags }) => flags.flatMap((flag) => (flag.takesValue ? flag.spellings : []))))];
}
