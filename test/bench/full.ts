// Measures status, backup, restore and the replacement of a dead node while one lab cluster fills with Secrets.
//
//   full.ts MIB…

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { command, downloadBackup, isHealthy, succeeds } from "../support/cluster/command";
import { Lab } from "../support/cluster/lab";
import { fill, secretBytes } from "../support/cluster/secrets";

const lab = new Lab("bench-full", "lab-three");
const folder = mkdtempSync("/var/tmp/kubeadm-ha-bench-");
const archive = join(folder, "backup.tar.gz");
const baseline = `cd /etc/kubernetes/pki/etcd
etcdctl --cacert=ca.crt --cert=healthcheck-client.crt --key=healthcheck-client.key snapshot save /var/backups/bare.db
gzip -1 /var/backups/bare.db; rm /var/backups/bare.db.gz`;

/**
 * The anonymous memory in MiB of the largest of our own processes: the CLI, and everything that a script starts on a
 * machine except the etcd server. The memory of mapped database files is not counted.
 */
function largestProcess(): number {
  const sizes = readdirSync("/proc")
    .filter(Number)
    .map((pid) => {
      try {
        const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, "utf8");
        const line = read("cmdline");
        const isOurs = /\/(ssh\.service|session-)/.test(read("cgroup")) && read("environ").includes("LC_ALL=C\0");
        return (isOurs && !/^\S*etcd\0/.test(line)) || line.includes("dist/cli/main.js")
          ? Number(/RssAnon:\s*(\d+)/.exec(read("status"))[1])
          : 0;
      } catch {
        // The process has exited.
        return 0;
      }
    });
  return Math.round(Math.max(...sizes) / 1024);
}

async function timed(work: () => Promise<unknown>): Promise<{ seconds: number; memory: number }> {
  let memory = 0;
  const sampler = setInterval(() => {
    memory = Math.max(memory, largestProcess());
  }, 1_000);
  const begun = performance.now();
  await work().finally(() => clearInterval(sampler));
  return { seconds: Math.round((performance.now() - begun) / 100) / 10, memory };
}

async function measure(size: number): Promise<Record<string, number>> {
  const times = {};
  const record = (name: string, { seconds, memory }) => {
    times[name] = seconds;
    console.log(`${size} MiB, ${name}: ${seconds} s, largest process ${memory} MiB`);
  };
  await isHealthy(lab, 600);
  const runs = [];
  // On busy CPUs, the API servers of a full cluster are unready at times, and status correctly exits with 1.
  for (let i = 0; i < 5; i++) runs.push(await timed(() => command(lab, "status")));
  record("status", runs.sort((a, b) => a.seconds - b.seconds)[2]);
  record(
    "baseline",
    await timed(() => Promise.all(lab.members.map((node) => lab.on(node, baseline, { deadline: 900 })))),
  );
  // The baseline's load can leave an etcd member behind the others, and backup correctly fails on such a member.
  await isHealthy(lab, 600);
  record("backup", await timed(() => succeeds(lab, "backup")));
  await downloadBackup(lab, await succeeds(lab, "backup", "--list"), archive);
  record("restore", await timed(() => succeeds(lab, "restore", archive, "--yes")));
  await isHealthy(lab, 600);
  const urn = await lab.urn("machines-cp-3");
  await lab.lose("cp-3");
  record("replacement", await timed(() => lab.up("--replace", urn)));
  return times;
}

async function main(): Promise<void> {
  await lab.begin();
  await lab.up();
  const empty = await measure(0);
  let count = 0;
  for (const size of process.argv.slice(2).map(Number)) {
    count = await fill(lab, count, Math.round((size * 2 ** 20) / secretBytes));
    const full = await measure(size);
    const extra = (name: string) =>
      `${name} = empty + ${((full[name] - empty[name]) / full.baseline).toFixed(2)} baselines`;
    const ratios = [
      `backup = ${(full.backup / full.baseline).toFixed(2)} baselines`,
      extra("restore"),
      extra("replacement"),
      `status = ${(full.status / empty.status).toFixed(2)} times empty`,
    ];
    console.log(`${size} MiB: ${ratios.join("; ")}`);
  }
}

void main().finally(() => {
  rmSync(folder, { recursive: true, force: true });
  return lab.end();
});
