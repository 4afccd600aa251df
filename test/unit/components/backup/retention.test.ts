import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const name = (daysAgo: number, mark = "") => {
  const time = new Date(Date.now() - daysAgo * 86_400_000).toISOString().replace(/[-:]|\.\d+/g, "");
  return `cp-1-${time}-r7${mark}.tar.gz.age`;
};

/** A destination in the folder `copies` of the input. */
const rclone = `shift 10; cd $there/input
case $1 in lsf) ls copies ;; deletefile) rm "\${2#copy:}" ;; copyto) cp "$2" "\${3#copy:}" ;; esac`;

/** Applies the retention after the backup `names[0]`, and returns the files that remain, in the order of `names`. */
function kept(names: string[], keep = 28): string[] {
  const files = names.flatMap((each, i) => (i === 0 ? [`here/${each}`] : [`here/${each}`, `copies/${each}`]));
  const { status, stdout, stderr } = shell(
    `NAME=cp-1 KEEP=${keep} KEEP_DAYS=30 DIRECTORY=$INPUT/here COPY_TO=copy:copies MOUNT= BACKUP_SETTINGS=$INPUT
    ls $INPUT/copies >$BACKUP_COPIED; backup_keep_here; backup_copy $DIRECTORY/${names[0]}
    diff $INPUT/here $INPUT/copies -x .rclone.log >&2; ls $DIRECTORY`,
    {
      libraries: ["shell/backup/retention"],
      input: Object.fromEntries(files.map((file) => [file, ""])),
      programs: { rclone },
    },
  );
  expect(status, stderr).toBe(0);
  return names.filter((each) => stdout.includes(each));
}

test("the first backup after a long outage leaves the last older backups and their copies", () => {
  const names = [0, 31, 32, 33, 34].map((days) => name(days));
  expect(kept(names)).toEqual(names.slice(0, 3));
});

test("backups with a date in the future do not displace a new backup", () => {
  const names = [0, -366, -365].map((days) => name(days));
  expect(kept(names, 2)).toEqual(names.slice(0, 2));
});

test("marked backups displace no good backup, and the newest three of each mark are kept", () => {
  const [leaderless, beforeRestore] = ["-no-leader", "-before-restore"].map((mark) =>
    [0, 1, 40, 41].map((days) => name(days, mark)),
  );
  const good = [name(50), name(51)];
  expect(kept([...leaderless, ...beforeRestore, ...good], 2)).toEqual([
    ...leaderless.slice(0, 3),
    ...beforeRestore.slice(0, 3),
    ...good,
  ]);
});

test("a backup without a leader expires once there is a newer good backup", () => {
  const names = [name(0), name(1, "-no-leader"), name(40, "-no-leader")];
  expect(kept(names)).toEqual(names.slice(0, 2));
});
