/**
 * Measures what updates cost in a file backend. Usage: `state.ts WORKERS...`. The machines are SSH servers on loopback
 * that run nothing. Pulumi has its default settings, apart from variables that the caller sets.
 */
import { readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { kubernetes, labEnvironment, root } from "../support/place";
import { output } from "../support/process";
import { Consumer } from "../support/pulumi/consumer";
import { type YesMachine, YesMachines } from "../support/pulumi/yes-machines";
import { newSshKey } from "../support/ssh-key";

const machines = new YesMachines();

function printRow(...cells: (string | number)[]): void {
  console.log(cells.map((cell) => `${cell}`.padStart(14)).join(""));
}

/** Returns the seconds, the state's size in KiB, the MiB written, and the peak memory of the largest process in MiB. */
async function measureUpdate({ directory, environment, backend }: Consumer): Promise<string[]> {
  const up = ["pulumi", "up", "--yes", "--skip-preview", "--non-interactive"];
  await output(["time", "-o", "time", "-f", "%e %O %M", ...up], { cwd: directory, env: environment, deadline: 3600 });
  const [seconds, blocks, memory] = readFileSync(join(directory, "time"), "utf8").split(" ").map(Number);
  const stacks = join(backend, ".pulumi/stacks/kubeadm-ha");
  const [state] = readdirSync(stacks).filter((name) => /\.json(\.gz|\.zst)?$/.test(name));
  const sizes = [statSync(join(stacks, state)).size / 1024, blocks / 2048, memory / 1024];
  return [seconds.toFixed(1), ...sizes.map((size) => size.toFixed(0))];
}

async function measureStack(workers: number, all: YesMachine[]): Promise<void> {
  // The lab turns this option on.
  const { PULUMI_DIY_BACKEND_DISABLE_CHECKPOINT_BACKUPS } = process.env;
  const env = { ...(await labEnvironment("bench")), PULUMI_DIY_BACKEND_DISABLE_CHECKPOINT_BACKUPS };
  const project = new Consumer("kubeadm-ha", env);
  try {
    project.copy(join(root, "dist"), "dist");
    symlinkSync(join(root, "node_modules"), join(project.directory, "node_modules"));
    const runtime = { name: "nodejs", options: { typescript: false } };
    project.write("Pulumi.yaml", stringify({ name: "kubeadm-ha", runtime, main: "dist/index.js" }));
    const cluster = {
      kubernetesVersion: kubernetes,
      loadBalancer: { virtualAddress: "10.0.0.254" },
      backup: {},
      install: { mode: "packages" },
    };
    await project.stack("bench", { cluster, machines: { file: join(project.directory, "machines.yaml") } });
    await project.secret("sshPrivateKey", newSshKey().private);
    for (const [update, count] of Object.entries({ first: workers, "no change": workers, "+1 worker": workers + 1 })) {
      const workerPools = count > 0 ? [{ name: "general", machines: all.slice(3, 3 + count) }] : [];
      project.write("machines.yaml", stringify({ source: "static", controlPlanes: all.slice(0, 3), workerPools }));
      printRow(workers, update, ...(await measureUpdate(project)));
    }
  } finally {
    project.end();
  }
}

async function main(counts: number[]): Promise<void> {
  if (!counts.every((count) => count >= 0 && count < 250)) throw new Error("choose from 0 to 249 workers");
  const workers = Array.from({ length: Math.max(...counts) + 1 }, (_, i) => `w-${i + 1}`);
  const all = await Promise.all(["cp-1", "cp-2", "cp-3", ...workers].map((name, i) => machines.start(name, i + 1)));
  printRow("workers", "update", "s", "state KiB", "written MiB", "peak MiB");
  for (const count of counts) await measureStack(count, all);
}

main(process.argv.slice(2).map(Number)).finally(() => machines.stop());
