import type { Declaration } from "../lib/command";

export const help = {
  name: "help",
  summary: "show the help of a command",
  description: ["Shows the help of a command, as its flag --help does."],
  argument: { syntax: "[COMMAND...]", description: "the command, and its subcommand" },
  flags: {},
  exitStatus: "0.",
} as const satisfies Declaration;
