/** A backup on a machine or at a remote destination. */
export interface StoredBackup {
  name: string;
  /** The name of the machine, or the URL of the destination. */
  place: string;
  bytes: number;
  /** For a backup on a machine: whether the machine has copied it to `copyTo`. */
  isCopied?: boolean;
  download(path: string): Promise<void>;
}

/** The parts of a backup's file name, MACHINE-TIME-rREVISION[-MARK].tar.gz[.age]. */
export interface BackupName {
  machine: string;
  /** In ISO 8601 format. */
  time: string;
  revision: number;
  /** `no-leader`: the member may have been outdated. `before-restore`: the data that a restore replaced. */
  mark?: "no-leader" | "before-restore";
}

/** Returns undefined if `name` is not the name of a backup. */
export function parseName(name: string): BackupName | undefined {
  const pattern = /^([a-z0-9][a-z0-9.-]*)-(\d{8}T\d{6}Z)-r(\d+)(?:-(no-leader|before-restore))?\.tar\.gz(?:\.age)?$/;
  const [, machine, time, revision, mark] = pattern.exec(name) ?? [];
  if (machine === undefined) return undefined;
  return { machine, time: expandTime(time), revision: Number(revision), mark: mark as BackupName["mark"] };
}

/** Converts 20260101T000000Z to 2026-01-01T00:00:00Z. */
export const expandTime = (time: string): string => time.replace(/(....)(..)(..T..)(..)/, "$1-$2-$3:$4:");

export const timeOf = (name: string): string | undefined => parseName(name)?.time;

/** Drops the files that are not backups. */
export function newestFirst(files: StoredBackup[]): StoredBackup[] {
  return files
    .filter(({ name }) => timeOf(name))
    .sort((a, b) => `${timeOf(b.name)}`.localeCompare(`${timeOf(a.name)}`));
}
