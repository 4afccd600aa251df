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
    // Node's pipes are sockets, and the outermost bash takes one for a remote login: it would read ~/.bashrc, with
    // whatever that prints, costs and does to PATH, and not BASH_ENV. So none of the tests' is the outermost.
    env: { SHLVL: "1" },
    // By itself, vitest leaves one processor out.
    maxWorkers: availableParallelism(),
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          include: ["test/unit/**/*.test.ts"],
          // Most of a file's time would be the loading of Pulumi's SDK, so that a worker loads it once for all its
          // files. They lean on nothing that another one left: `vitest run --project unit --sequence.shuffle` in any
          // order, and each file by itself, come to the same.
          pool: "threads",
          isolate: false,
          // Whoever runs them may have an agent that is gone; agent.test.ts has its own.
          env: { SSH_AUTH_SOCK: "" },
          // Seconds; on a machine that is at other work, minutes.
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
          // The engine, kubeadm, containerd and etcd as they are, and no cluster.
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
