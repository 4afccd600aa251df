import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, test } from "vitest";
import { archives, RestorableCluster } from "../../../support/shell/restorable-cluster";

const everywhere = (word: string) => [word, word, word];

describe("the data that a restore replaces", { timeout: 240_000 }, () => {
  test("validation names the backup's age and revision, and newer data", async () => {
    const cluster = new RestorableCluster();
    cluster.setData("cp-2", 700, "current", "crashes");
    cluster.machines["cp-3"].write(`${archives}/cp-3-20260101T000000Z-r300.tar.gz`, "");
    const time = new Date(Date.now() - 3.5 * 86_400_000).toISOString().replace(/\.\d+/, "");
    const { status, output } = await cluster.restore(cluster.backup({ time, leader: "no" }));
    expect(status, output).toBe(0);
    expect(output).toMatch(/revision 100, .*3 days ago/);
    expect(output).toMatch(/warning: .* had no leader/);
    expect(output).toMatch(/cp-2 has newer data, at revision 700/);
    expect(output).toMatch(/newer backup.*cp-3-20260101T000000Z-r300.tar.gz/);
    expect(cluster.machines["cp-1"].below(archives)).toEqual([]);
  });

  test("is saved from running and stopped members, and the archive with the highest revision restores it", async () => {
    const cluster = new RestorableCluster();
    cluster.setData("cp-2", 600, "current", "alone");
    cluster.setData("cp-3", 1000, "newest", "crashes");
    const first = await cluster.restore(cluster.backup(), "--yes");
    expect(first.status, first.output).toBe(0);
    expect(cluster.words()).toEqual(everywhere("backup"));
    for (const machine of Object.values(cluster.machines))
      expect(machine.below(archives)).toEqual([expect.stringMatching(/^cp-\d-\d+T\d+Z-r\d+-before-restore\.tar\.gz$/)]);
    const second = await cluster.restore(cluster.undoArchive(first.output), "--yes");
    expect(second.status, second.output).toBe(0);
    expect(cluster.words()).toEqual(everywhere("newest"));
  });

  test("is saved once, however often the restore is resumed", async () => {
    const cluster = new RestorableCluster({ external: true });
    const backup = cluster.backup();
    for (cluster.interruptAt of ["replace-data", "start-etcd", "start-controllers"])
      await cluster.restore(backup, "--yes");
    cluster.interruptAt = undefined;
    const { status, output } = await cluster.restore(backup, "--yes");
    expect(status, output).toBe(0);
    expect(cluster.undoArchive(output)).toContain("-r500-before-restore");
    for (const name of cluster.members) expect(cluster.machines[name].below(archives)).toHaveLength(1);
  });

  test("is encrypted like the backups, and only the newest three such archives stay", async () => {
    const cluster = new RestorableCluster();
    const machine = cluster.machines["cp-1"];
    const old = [1, 2, 3].map((day) => `cp-1-2020010${day}T000000Z-r${day}-before-restore.tar.gz`);
    const scheduled = "cp-1-20190101T000000Z-r1.tar.gz";
    for (const name of [...old, scheduled]) machine.write(`${archives}/${name}`, "");
    machine.write("/etc/kubeadm-ha/backup/recipients", "age1example\n");
    const { status, output } = await cluster.restore(cluster.backup(), "--yes");
    expect(status, output).toBe(0);
    const archive = cluster.undoArchive(output);
    expect(readFileSync(archive, "latin1")).toMatch(/^age-encryption/);
    expect(output).toContain("--backup-key");
    expect(machine.below(archives)).toEqual([scheduled, ...old.slice(1), basename(archive)]);
  });

  test("stays in place if it is readable, but no member can save it", async () => {
    const cluster = new RestorableCluster();
    for (const machine of Object.values(cluster.machines)) machine.write(archives, "not a directory");
    const { status, output } = await cluster.restore(cluster.backup(), "--yes");
    expect(status, output).toBe(1);
    expect(cluster.words()).toEqual(everywhere("current"));
  });
});
