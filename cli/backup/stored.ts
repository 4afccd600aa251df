/** A backup on a machine or at a remote destination. */
export interface StoredBackup {
  name: string;
  /** The name of the machine, or the URL of the destination. */
  place: string;
  bytes: number;
  download(path: string): Promise<void>;
}

/** Returns the time in a backup's file name, in ISO 8601 format. Undefined for any other name. */
export function timeOf(name: string): string | undefined {
  const pattern = /^[a-z0-9][a-z0-9.-]*-(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)-r\d+\.tar\.gz(\.age)?$/;
  return pattern.test(name) ? name.replace(pattern, "$1-$2-$3:$4:$5") : undefined;
}

/** Drops the files that are not backups. */
export function newestFirst(files: StoredBackup[]): StoredBackup[] {
  return files
    .filter(({ name }) => timeOf(name))
    .sort((a, b) => `${timeOf(b.name)}`.localeCompare(`${timeOf(a.name)}`));
}
