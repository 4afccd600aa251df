#!/usr/bin/env node
import { refuseStaleBuild } from "../components/util/stale-build";
import { kubeadmHa } from "./commands";
import { runCommand } from "./lib/parser";

async function main(): Promise<number> {
  refuseStaleBuild();
  return runCommand(kubeadmHa, process.argv.slice(2));
}

main().then(
  (status) => {
    process.exitCode = status;
  },
  (error: Error) => {
    process.stderr.write(`error: ${error.message}\n`);
    process.exitCode = 2;
  },
);
