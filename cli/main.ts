#!/usr/bin/env node
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { refuseStaleBuild } from "../components/util/stale-build";
import { adopt } from "./adopt/adopt";
import { backup } from "./backup/backup";
import { bundle } from "./bundle/bundle";
import { certs } from "./certs/certs";
import { check } from "./check/check";
import { defrag } from "./defrag/defrag";
import { drill } from "./drill/drill";
import { init } from "./init/init";
import { kubeconfig } from "./kubeconfig/kubeconfig";
import type { Command } from "./lib/command";
import { picture } from "./picture/picture";
import { plan } from "./plan/plan";
import { reboot } from "./reboot/reboot";
import { repair } from "./repair/repair";
import { restore } from "./restore/restore";
import { status } from "./status/status";

/** The subcommands, in the order in which `--help` lists them. */
const commands: Record<string, Command> = {
  init,
  check,
  bundle,
  plan,
  picture,
  kubeconfig,
  status,
  repair,
  certs,
  reboot,
  backup,
  restore,
  defrag,
  drill,
  adopt,
};

const help = () =>
  [
    "usage: kubeadm-ha COMMAND [ARGUMENT…]",
    "",
    ...Object.entries(commands).map(([name, { summary }]) => `  ${name.padEnd(10)} ${summary}`),
    "",
    "Run 'kubeadm-ha COMMAND --help' for details of a command, or 'kubeadm-ha --version' to print the version.",
    "",
  ].join("\n");

async function main([verb, ...args]: string[]): Promise<number> {
  refuseStaleBuild();
  if (verb === undefined || verb === "--help" || verb === "help") return print(help());
  if (verb === "--version") return print(`${ownVersion()}\n`);
  if (!Object.hasOwn(commands, verb))
    throw new Error(`unknown command "${verb}"; expected one of: ${Object.keys(commands).join(", ")}`);
  if (args.includes("--help")) return print(commands[verb].usage);
  return commands[verb].run(args);
}

/** The path to package.json is relative to the compiled file in dist/cli/. */
function ownVersion(): string {
  return JSON.parse(readFileSync(join(__dirname, "../../package.json"), "utf8")).version;
}

function print(text: string): number {
  process.stdout.write(text);
  return 0;
}

main(process.argv.slice(2)).then(
  (status) => {
    process.exitCode = status;
  },
  (error: Error) => {
    process.stderr.write(`error: ${error.message}\n`);
    process.exitCode = 2;
  },
);
