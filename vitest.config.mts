import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";

/** Set by test/run: the folder for this tier's reports. */
const results = process.env.KUBEADM_HA_RESULTS;

export default defineConfig({
  test: {
    reporters: ["default", ...(results ? ["junit"] : []), "./test/support/totals.ts"],
    outputFile: results && { junit: join(results, "junit.xml") },
    globalSetup: "./test/support/scratch.ts",
    // Node's pipes are sockets, so a top-level bash assumes a remote login and reads ~/.bashrc instead of BASH_ENV.
    // That file may print output, take time and change PATH. With SHLVL set, no bash in a test is a top-level shell.
    env: { SHLVL: "1" },
    // By default, vitest leaves one CPU unused.
    maxWorkers: availableParallelism(),
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          include: ["test/unit/**/*.test.ts"],
          // Loading the Pulumi SDK would take most of each file's time, so a worker loads it once for all its files.
          // Test files must not depend on each other: they must pass alone, and in any order (`vitest run --project
          // unit --sequence.shuffle`).
          isolate: false,
          // Not threads: a test that starts a script would fork one large process that holds the memory of all workers.
          pool: "forks",
          execArgv: ["--max-semi-space-size=64"],
          // A script test blocks its worker while the script sleeps, so one worker per CPU would leave CPUs idle.
          maxWorkers: availableParallelism() + 2,
          // The developer's SSH agent socket may be stale. agent.test.ts starts its own agent.
          env: { SSH_AUTH_SOCK: "" },
          // These tests take seconds, but can take minutes on a busy machine.
          testTimeout: 120_000,
          hookTimeout: 120_000,
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        test: {
          name: "doubles",
          include: ["test/integration/providers/**/*.test.ts"],
          testTimeout: 30_000,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          // Uses the real Pulumi, kubeadm, containerd and etcd, without a cluster.
          name: "integration",
          include: ["test/integration/*.test.ts"],
          globalSetup: "./test/support/compiled.ts",
          testTimeout: 900_000,
          hookTimeout: 900_000,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          name: "e2e",
          include: ["test/e2e/*.test.ts"],
          globalSetup: "./test/support/compiled.ts",
          // Two clusters at once compete for the CPUs, which is slower than one after the other.
          fileParallelism: false,
          // A rollout updates one control-plane node at a time.
          testTimeout: 1_500_000,
          hookTimeout: 1_500_000,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
