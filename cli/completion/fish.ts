import type { Command } from "../lib/command";
import { type Candidates, listCandidates, listValueFlags, type Values } from "./candidates";

const quote = (text: string): string => `'${text.replaceAll(/['\\]/g, "\\$&")}'`;

export function renderFish(root: Command): string {
  const all = listCandidates(root);
  const paths = all.slice(1).map(({ words }) => `/${words.join("/")}`);
  const lines = all.flatMap(renderOptions).map((options) => `complete -c ${root.name} ${options}\n`);
  return `# Succeeds if the command line selects the command that the arguments name.
function __kubeadm_ha_is
    set -l path ""
    set -l previous ""
    for word in (commandline -opc)[2..-1]
        if not contains -- $previous ${listValueFlags(all).join(" ")}
            contains -- $path/$word ${paths.join(" ")}; and set path $path/$word
        end
        set previous $word
    end
    test "$path" = (string join / -- "" $argv)
end

complete -c ${root.name} -f
${lines.join("")}`;
}

function renderOptions({ words, subcommands, flags, argument }: Candidates): string[] {
  return [
    ...subcommands.map(({ name, summary }) => `-a ${name} -d ${quote(summary)}`),
    ...(argument === undefined ? [] : [renderValues(argument)]),
    ...flags.map(({ spellings, description, takesValue, values }) => {
      const names = spellings.map((each) => (each.startsWith("--") ? `-l ${each.slice(2)}` : `-s ${each.slice(1)}`));
      return `${names.join(" ")}${takesValue ? ` -r ${renderValues(values)}` : ""} -d ${quote(description)}`;
    }),
  ].map((options) => `-n ${quote(["__kubeadm_ha_is", ...words].join(" "))} ${options}`);
}

function renderValues(values: Values = []): string {
  return values === "files" ? "-F" : `-f -a ${quote(values.join(" "))}`;
}
