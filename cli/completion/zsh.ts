import { quote } from "../../components/util/shell-words";
import type { Command } from "../lib/command";
import { type Candidates, type FlagCandidate, listCandidates, type Values } from "./candidates";

/** The script can be sourced, or saved as `_kubeadm-ha` in a folder of `fpath`. */
export function renderZsh(root: Command): string {
  return `#compdef ${root.name}

${listCandidates(root).map(renderFunction).join("\n")}
compdef _kubeadm_ha ${root.name}
if [[ $funcstack[1] == _${root.name} ]]; then _kubeadm_ha "$@"; fi
`;
}

function renderFunction({ words, subcommands, flags, argument }: Candidates): string {
  const name = ["_kubeadm_ha", ...words].join("_");
  // With (-), the flags after the name of a subcommand belong to that subcommand.
  const rest = subcommands.length > 0 ? ["(-): :->command", "(-)*:: :->rest"] : [`*: :${renderAction(argument)}`];
  const specifications = [...flags.flatMap(renderFlag), ...rest].map((each) => ` \\\n    ${quote(each)}`).join("");
  const commands = subcommands.map((each) => `\n    ${quote(`${each.name}:${each.summary}`)}`).join("");
  const dispatch = `
  local -a subcommands=(${commands}
  )
  case $state in
    command) _describe command subcommands ;;
    rest) (($+functions[${name}_$line[1]])) && ${name}_$line[1] ;;
  esac`;
  return `${name}() {
  local curcontext=$curcontext state state_descr line
  local -A opt_args
  _arguments -C${specifications}${subcommands.length > 0 ? dispatch : ""}
}
`;
}

function renderFlag({ spellings, description, takesValue, values }: FlagCandidate): string[] {
  const text = `[${description.replaceAll(/[[\]:]/g, "\\$&")}]`;
  return spellings.map((spelling) =>
    takesValue
      ? `${spelling}${spelling.startsWith("--") ? "=" : "+"}${text}: :${renderAction(values)}`
      : `${spelling}${text}`,
  );
}

function renderAction(values: Values): string {
  // An empty action would show a message, which stops zsh from inserting a flag.
  if (values === undefined) return "->none";
  return values === "files" ? "_files" : `(${values.join(" ")})`;
}
