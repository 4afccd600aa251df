import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { kubeadmHa } from "../../cli/commands";
import { renderBash } from "../../cli/completion/bash";
import { renderFish } from "../../cli/completion/fish";
import { renderZsh } from "../../cli/completion/zsh";
import { root } from "../support/place";
import { output } from "../support/process";

// Types a line and a tab into the real shells, and reads the line that they have completed.

let cwd: string;

beforeAll(async () => {
  const install = "command -v zsh && command -v fish || { source lab/lib.sh && apt_install zsh fish; }";
  await output(["bash", "-c", install], { cwd: root, deadline: 300 });
  cwd = mkdtempSync(join(tmpdir(), "kubeadm-ha-test-"));
  writeFileSync(join(cwd, "admin.conf"), "");
  for (const [shell, render] of Object.entries({ bash: renderBash, zsh: renderZsh, fish: renderFish }))
    writeFileSync(join(cwd, `script.${shell}`), render(kubeadmHa));
}, 320_000);

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

/** zsh's module zpty provides the terminal. The function `kubeadm-ha` prints the completed arguments. */
const typing = `zmodload zsh/zpty
zpty shell $1
zpty -w shell "$2; kubeadm-ha() { echo GOT:\\$*:\\$((1 + 1)); }; echo READY\\$((1 + 1))"
zpty -r shell text '*READY2*'
zpty -w shell "kubeadm-ha $3"$'\\t'
zpty -r shell text '*GOT:*:2*'
zpty -d shell
print -r -- $text`;

async function pressTab(shell: string, setup: string, line: string): Promise<string | undefined> {
  const env = { ...process.env, HOME: cwd, TERM: "dumb" };
  const text = await output(["zsh", "-f", "-c", typing, "-", shell, setup, line], { cwd, env, deadline: 30 });
  return /GOT:([^:$]*):2/.exec(text)?.[1];
}

const shells: Record<string, (line: string) => Promise<string | undefined>> = {
  bash: (line) => pressTab("bash --norc -i", "source script.bash", line),
  zsh: (line) => pressTab("zsh -f -i", "autoload compinit; compinit -u; source ./script.zsh", line),
  async fish(line) {
    const query = "source script.fish; complete --do-complete $argv[1]";
    const env = { ...process.env, HOME: cwd };
    const found = await output(["fish", "--no-config", "-c", query, `kubeadm-ha ${line}`], { cwd, env });
    const words = found.match(/^[^\t\n]+/gm) ?? [];
    return words.length === 1 ? line.replace(/\S*$/, words[0]) : line;
  },
};

describe.each(Object.keys(shells))("%s", (shell) => {
  test.each([
    ["defr", "defrag"],
    ["--stack backup defr", "--stack backup defrag"],
    ["--stack=prod reboot --if", "--stack=prod reboot --if-needed"],
    ["reboot --role wor", "reboot --role worker"],
    ["reboot --role=wor", "reboot --role=worker"],
    ["status -o js", "status -o json"],
    ["status --kubeconfig adm", "status --kubeconfig admin.conf"],
    ["status --stack adm", "status --stack adm"],
    ["restore adm", "restore admin.conf"],
    ["kubeconfig iss", "kubeconfig issue"],
    ["kubeconfig issue ci --tt", "kubeconfig issue ci --ttl"],
    ["defrag --tt", "defrag --tt"],
    ["completion zs", "completion zsh"],
    ["help defr", "help defrag"],
  ])("completes %j to %j", async (line, expected) => {
    // zsh adds the equals sign to a flag that takes a value.
    expect((await shells[shell](line))?.replace(/=$/, "")).toBe(expected);
  });
});
