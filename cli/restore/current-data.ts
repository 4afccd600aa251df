// Reports the data that a restore replaces, and saves that data first.

import type { ListedMachine } from "../../components/remote/inventory";
import { machineBackups } from "../lib/backups/on-machines";
import { parseName } from "../lib/backups/stored";
import { factLines } from "../lib/facts/collect";
import { say } from "../lib/output";
import { failures } from "../lib/ssh/run-step";
import type { ClusterChoice } from "../lib/stack/stack";
import { phase, tryPhase } from "./phases";

/** Prints the backup's age and revision, and any newer data. `resumed` is set if every member already has its data. */
export async function compareWithBackup(members: ListedMachine[]): Promise<{ resumed: boolean }> {
  const [answers, backups] = await Promise.all([phase(members, "compare"), machineBackups(members)]);
  const facts = answers.map(factLines);
  const about: Record<string, string | undefined> = Object.fromEntries(facts[0]("backup"));
  const revision = Number(about.revision);
  say(`the backup has revision ${revision}, and was taken ${describeTime(about.time)}`);
  if (about.leader === "no")
    say("warning: the backup's etcd member had no leader, so its data may be much older than the backup's time");
  const resumed = facts.every((lines) => lines("resumed").length > 0);
  if (resumed) return { resumed };
  const current = members.map(({ name }, i) => ({ name, revision: Number(facts[i]("revision")[0]?.[0]) || 0 }));
  const [member] = newerThan(revision, current);
  if (member) say(`note: ${member.name} has newer data, at revision ${member.revision}; the restore replaces it`);
  const [backup] = newerThan(
    revision,
    backups.map((each) => ({ ...each, revision: revisionIn(each.name) })),
  );
  if (backup) say(`note: ${backup.place} has a newer backup, at revision ${backup.revision}: ${backup.name}`);
  return { resumed };
}

/** Returns the entries with a higher revision, highest first. */
function newerThan<Entry extends { revision: number }>(revision: number, entries: Entry[]): Entry[] {
  return entries.filter((each) => each.revision > revision).sort((a, b) => b.revision - a.revision);
}

const revisionIn = (name: string): number => Number(parseName(name)?.revision);

function describeTime(time = ""): string {
  const minutes = Math.floor((Date.now() - Date.parse(time)) / 60_000);
  if (Number.isNaN(minutes)) return "at an unknown time";
  const hours = Math.floor(minutes / 60);
  if (hours < 2) return `${Math.max(minutes, 0)} min ago, at ${time}`;
  return hours < 48 ? `${hours} hours ago, at ${time}` : `${Math.floor(hours / 24)} days ago, at ${time}`;
}

/**
 * Saves each member's data, and returns the name of the archive with the highest revision. Throws if no archive exists
 * although some data may be readable.
 */
export async function saveCurrentData(members: ListedMachine[], resumed: boolean): Promise<string | undefined> {
  const answers = await tryPhase(members, "save", ...(resumed ? ["resumed"] : []));
  const names = answers.flatMap(({ stdout }) => factLines(stdout)("archive").flat());
  const [archive] = names.sort((a, b) => revisionIn(b) - revisionIn(a));
  const errors = failures(members, answers);
  if (archive === undefined && errors.length > 0) throw new Error(errors.join("\n"));
  for (const each of errors) say(`note: ${each}`);
  say(
    archive === undefined
      ? "note: no member has readable data, so the restore cannot be undone after it has finished"
      : `the data from before the restore is saved as ${archive}`,
  );
  return archive;
}

/** Returns the lines that explain how to restore `archive`. */
export function undoAdvice(archive: string, { stack, cluster }: ClusterChoice): string[] {
  const flags = [
    ...(archive.endsWith(".age") ? ["--backup-key FILE"] : []),
    ...(stack === undefined ? [] : [`--stack ${stack}`]),
    ...(cluster === undefined ? [] : [`--cluster ${cluster}`]),
  ];
  return [
    `to undo the restore, run: kubeadm-ha restore ${archive} --yes`,
    ...(flags.length > 0 ? [`  and add to that command: ${flags.join(" ")}`] : []),
  ];
}
