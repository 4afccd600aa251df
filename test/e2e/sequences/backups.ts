// The commands that take and restore backups.
import { basename } from "node:path";
import { expect } from "vitest";
import { type Command, pick } from "../../support/sequences/sequence";
import { readEncryptionKeys, readKeysInUse } from "./keys";
import type { Backup, World } from "./world";

/** Describes the current data, as a backup of it would have it. */
async function describeData(world: World): Promise<Omit<Backup, "name">> {
  const [node] = world.working;
  const writes = new Set(world.writes.required);
  const inUse = await readKeysInUse(world.lab, node);
  const keys = await readEncryptionKeys(world.lab, node);
  return { writes, keys: keys.filter((key) => inUse.includes(key.split(" ")[0])) };
}

/** If a member has a fault, runs the backup units as their timers do. The faulty member is last. */
export async function takeBackup(world: World): Promise<void> {
  const { lab, working, faulty = "" } = world;
  const data = await describeData(world);
  const start = "systemctl start kubeadm-ha-backup";
  if (world.healthy) await world.attempt("kubeadm-ha backup", true);
  else for (const node of working) await lab.on(node, start, { deadline: 120 });
  if (faulty.startsWith("cp-") && world.faults.get(faulty) === "partitioned")
    await lab.on(faulty, `${start} || true`, { deadline: 120 });
  const files = (await lab.on(working[0], "ls -t /var/backups/kubeadm-ha/*.age")).split("\n");
  world.backups.push({ name: basename(files[0]), ...data });
}

export async function hasKeysOf(world: World, { keys }: Backup): Promise<boolean> {
  const present = await readEncryptionKeys(world.lab, world.working[0]);
  return keys.every((key) => present.includes(key));
}

/** Validates and restores a backup. `argument` selects it. Returns whether the data was restored. */
export async function restore(world: World, backup: Backup, argument = backup.name): Promise<boolean> {
  const line = `kubeadm-ha restore ${argument} --identity ~/backup.key`;
  const isGivenUp = world.text.includes("kubeadm-ha:giveUp");
  const fault = world.faulty?.startsWith("cp-") && !isGivenUp ? world.faults.get(world.faulty) : undefined;
  const mustRefuse = ["link-down", "off", "manifest-moved"].includes(fault) || !(await hasKeysOf(world, backup));
  const mustSucceed = !mustRefuse && fault === undefined && !world.unfinished;
  // No traffic runs, because a restore discards it.
  const validation = await world.attemptWith(() => world.project.try(line), mustSucceed);
  if (mustRefuse) expect(validation.status, `a refusal of the backup\n${validation.output}`).not.toBe(0);
  if (validation.status !== 0 || fault !== undefined) return false;

  const before = world.etcdDamaged ? undefined : await describeData(world);
  const { status, output } = await world.attemptWith(() => world.project.try(`${line} --yes`), mustSucceed);
  console.log(output);
  if (status !== 0) return false;
  world.etcdDamaged = false;
  world.writes.required = new Set(backup.writes);
  const [, name] = /to undo the restore, run: kubeadm-ha restore (\S+)/.exec(output) ?? [];
  world.beforeRestore = before && name ? { name, ...before } : undefined;
  for (const credential of world.credentials)
    if (output.includes(`a kubeconfig of ${credential.name} `)) credential.revoked = false;
  return true;
}

const hasBackup = (world: World) => world.backups.length > 0;

export const backupCommands: Command<World>[] = [
  { name: "backup", applies: (world) => !world.etcdDamaged && !world.unfinished, run: takeBackup },
  {
    name: "restore-latest",
    applies: hasBackup,
    run: async (world) => void (await restore(world, world.backups.at(-1), "latest")),
  },
  {
    name: "restore-earlier",
    applies: hasBackup,
    // The choice 0 is the newest backup.
    run: async (world, choice) => void (await restore(world, pick([...world.backups].reverse(), choice))),
  },
  {
    name: "undo-restore",
    applies: (world) => world.beforeRestore !== undefined,
    async run(world) {
      expect(world.beforeRestore, "the backup that the restore saved first").toBeDefined();
      await restore(world, world.beforeRestore);
    },
  },
];
