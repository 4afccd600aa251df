// Loaded into the Pulumi program with `node --require`. On exit, it appends the program's peak memory in MiB to the
// file named by BENCH_USAGE. The process has to measure itself, because Pulumi does not report this value.

const { appendFileSync } = require("node:fs");

// The language host also starts Node to resolve paths. Measure only the process that runs the program.
if (/cmd[\\/]run([\\/]|$)/.test(process.argv[1] ?? ""))
  process.on("exit", () => {
    const { maxRSS } = process.resourceUsage();
    appendFileSync(process.env.BENCH_USAGE, `${Math.round(maxRSS / 1024)}\n`);
  });
