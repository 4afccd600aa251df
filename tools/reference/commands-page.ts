import { type Command, describeFlag, documentedFlags, formatFlag, listCommands } from "../../cli/lib/command";
import { linkTo, page, table, textOfComment } from "./markdown";

/** Renders the reference of the commands, with the content of their help. */
export function commandsPage(root: Command): string {
  const [, ...commands] = listCommands(root);
  const rows = commands.map(({ command, words }) => [linkTo(words.join(" ")), command.summary]);
  const about =
    "[The CLI page](../cli.md) introduces the commands, and [Command details](cli.md) explains their results.";
  return page("Commands and flags", about, [
    table(["Command", "Purpose"], rows),
    ...commands.flatMap(({ command, words }) => renderCommand(command, [root.name, ...words])),
  ]);
}

function renderCommand(command: Command, words: string[]): string[] {
  const { description, argument, lists = {}, examples, exitStatus } = command;
  const rows = [
    ...(argument ? [[argument.syntax, argument.description]] : []),
    ...documentedFlags(command).map(([name, flag]) => [formatFlag(name, flag), describeFlag(flag)]),
  ];
  const terms = (title: string, entries: string[][]): string =>
    table(
      [title, "Meaning"],
      entries.map(([term, text]) => [`\`${term}\``, toMarkdown(text)]),
    );
  return [
    `## ${words.slice(1).join(" ")}`,
    ...description.map(toMarkdown),
    ...(rows.length > 0 ? [terms("Argument", rows)] : []),
    ...Object.entries(lists).map(([title, entries]) => terms(title, Object.entries(entries))),
    ...(examples ? [["```sh", ...examples, "```"].join("\n")] : []),
    `Exit status: ${toMarkdown(exitStatus)}`,
  ];
}

/** Formats quoted commands, flags and home paths as code, and pages of the manual as links. */
function toMarkdown(text: string): string {
  const code = /(?<!\w)'([^']+)'|(?<![\w-])--[a-z-]+|~\/[\w./]*\w/g;
  return textOfComment(text.replaceAll(code, (match, quoted) => `\`${quoted ?? match}\``)).replaceAll(
    /\bdocs\/([\w/-]+\.md)/g,
    "[$1](../$1)",
  );
}
