#!/usr/bin/env node
import { refuseStaleBuild } from "../components/util/stale-build";
import { kubeadmHa } from "./commands";
import { debug } from "./lib/output";
import { runCommand } from "./lib/parser";

// If the reader of a pipe has exited, as `head` does, the command continues, because it may be changing a cluster.
for (const stream of [process.stdout, process.stderr])
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });

async function main(): Promise<number> {
  refuseStaleBuild();
  return runCommand(kubeadmHa, process.argv.slice(2));
}

main().then(
  (status) => {
    process.exitCode = status;
  },
  (error: Error) => {
    debug(`${error.stack}`);
    process.stderr.write(`error: ${error.message}\n`);
    process.exitCode = 2;
  },
);
