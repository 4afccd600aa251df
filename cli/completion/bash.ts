import type { Command } from "../lib/command";
import { type Candidates, listCandidates, listValueFlags, type Values } from "./candidates";

/** The script does not need the package bash-completion. */
export function renderBash(root: Command): string {
  const all = listCandidates(root);
  const paths = all.slice(1).map(({ words }) => `"${["", ...words].join("/")}"`);
  return `_kubeadm_ha() {
  local current=\${COMP_WORDS[COMP_CWORD]} path="" flag="" i word words="" files=""
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    # bash splits --flag=value into three words.
    if [[ -n $flag ]]; then
      [[ $word == = ]] || flag=""
      continue
    fi
    case $word in ${listValueFlags(all).join(" | ")}) flag=$word ;; esac
    case $path/$word in ${paths.join(" | ")}) path+=/$word ;; esac
  done
  [[ $current != = ]] || current=""
  [[ -n $flag || $current != -* ]] || flag=-
  case "$path $flag" in
${all.flatMap(renderCases).join("\n")}
  esac
  COMPREPLY=()
  [[ -z $files ]] || compopt -o filenames 2>/dev/null
  while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen $files -W "$words" -- "$current")
}
complete -F _kubeadm_ha ${root.name}
`;
}

function renderCases({ words, subcommands, flags, argument }: Candidates): string[] {
  const line = (after: string[], values: Values): string[] => {
    if (values === undefined) return [];
    const patterns = after.map((flag) => `"${["", ...words].join("/")} ${flag}"`).join(" | ");
    return [`    ${patterns}) ${values === "files" ? "files=-f" : `words="${values.join(" ")}"`} ;;`];
  };
  const names = flags.map(({ spellings }) => spellings[0]);
  return [
    ...line([""], subcommands.length > 0 ? subcommands.map(({ name }) => name) : argument),
    ...line(["-"], names),
    ...flags.flatMap(({ spellings, values }) => line(spellings, values)),
  ];
}
