// Chooses a backup if the user named only a place. Every list of backups here is sorted newest first.
import { say } from "../output";
import { parseName, type StoredBackup, timeOf } from "./stored";

/** The members take their scheduled backups within ten minutes of each other. */
const roundMilliseconds = 15 * 60_000;

export const isUnmarked = ({ name }: StoredBackup): boolean => parseName(name)?.mark === undefined;
const revisionOf = ({ name }: StoredBackup): number => parseName(name)?.revision ?? 0;
const machineOf = ({ name }: StoredBackup): string | undefined => parseName(name)?.machine;
const millisecondsOf = ({ name }: StoredBackup): number => Date.parse(`${timeOf(name)}`);

function highestRevision(backups: StoredBackup[]): StoredBackup | undefined {
  return [...backups].sort((a, b) => revisionOf(b) - revisionOf(a))[0];
}

/**
 * Returns the unmarked backup with the highest revision in the newest round of `candidates`. Throws if an earlier backup
 * in `known` has more data: releases up to 0.4 did not mark a backup without a leader, and a new cluster starts with a
 * low revision. A restore raises the revision, so it causes no refusal.
 */
export function chooseBackup(candidates: StoredBackup[], known: StoredBackup[] = candidates): StoredBackup {
  const usable = candidates.filter(isUnmarked);
  const [newest] = usable;
  if (newest === undefined)
    throw new Error(
      `found only backups that are marked no-leader or before-restore; to use one, pass its name, such as ${candidates[0].name}`,
    );
  const isInRound = (backup: StoredBackup): boolean =>
    millisecondsOf(newest) - millisecondsOf(backup) <= roundMilliseconds;
  const chosen = highestRevision(usable.filter(isInRound)) ?? newest;
  // Within a round, only the backups of one machine have a reliable order.
  const conflict = highestRevision(
    known
      .filter((each) => isUnmarked(each) && millisecondsOf(each) < millisecondsOf(newest))
      .filter((each) =>
        machineOf(each) === machineOf(newest)
          ? revisionOf(each) > revisionOf(isInRound(each) ? newest : chosen)
          : !isInRound(each) && revisionOf(each) > revisionOf(chosen),
      ),
  );
  if (conflict !== undefined)
    throw new Error(
      `the newest backup, ${newest.name}, has a lower etcd revision than the earlier ${conflict.name}; it may come ` +
        "from a member that was cut off, from a different cluster, or from a machine with a wrong clock; pass the " +
        "name or the URL of the backup that you want",
    );
  for (const { name } of candidates.slice(0, candidates.indexOf(newest)).slice(0, 3))
    say(`note: skipping ${name}; a marked backup is used only if you pass its name`);
  return chosen;
}
