import { expect, test } from "vitest";
import { table } from "../../../../cli/backup/backup";
import { renderBackupFiles, targetOf } from "../../../../components/backup/files";
import type { BackupOptions } from "../../../../components/backup/options";
import { checkConfig } from "../../../../stacks/program/config";
import { labConfig } from "../../../support/fixtures";
import { shell } from "../../../support/shell/shell";

const key = `age1${"q".repeat(58)}`;
const files = (options: object) => renderBackupFiles(options, { withPki: false, way: ["packages"] });

test("what machines are told: the defaults", () => {
  const { "snapshots/backup.sh": _, "snapshots/kubeadm-ha-backup.service": __, ...told } = files({});
  expect(told).toMatchSnapshot();
});

test("what rclone is told of each kind of storage, secrets in files of their own where it takes them", () => {
  const copy = (copyTo: object) => {
    const {
      "snapshots/settings": settings,
      "snapshots/recipients": recipients,
      ...told
    } = files({
      recipients: [key],
      copyTo,
    });
    const shown = Object.entries(told).filter(([path]) => /rclone|key$|known/.test(path));
    return { recipients, target: settings.match(/^(COPY_TO|MOUNT)=.*/gm), ...Object.fromEntries(shown) };
  };
  expect([
    copy({ url: "/mnt/backups" }),
    copy({ url: "sftp://me@10.0.0.9:2222/srv/a", hostKey: "ssh-ed25519 AAAA", privateKey: "a key" }),
    copy({ url: "s3://bucket/a", endpoint: "https://s3.test", accessKeyId: "id", secretAccessKey: "word" }),
    copy({ url: "s3://bucket" }),
  ]).toMatchSnapshot();
});

test("places for copies", () => {
  expect(targetOf("sftp://me@[fd00::9]/srv")).toEqual({
    kind: "sftp",
    path: "/srv",
    login: { user: "me", host: "fd00::9", port: 22 },
  });
  for (const url of ["", "mnt", "ftp://a/b", "sftp://host/a", "s3://", "/a b", "s3://a\nb"])
    expect(() => targetOf(url), url).toThrow("is no place for copies");
});

test("what is wrong with the options, all at once", () => {
  const problems = (backup: object) => {
    try {
      checkConfig({ ...labConfig, cluster: { ...labConfig.cluster, backup: backup as BackupOptions } });
      return [];
    } catch (error) {
      const [, ...lines] = (error as Error).message.split("\n");
      return lines.map((line) => line.replace("  cluster.backup.", ""));
    }
  };
  expect(problems({ schedule: "hourly", recipients: [key], copyTo: { url: "/mnt/a" } })).toEqual([]);
  expect(
    problems({
      schedule: "a\nb",
      keep: 0,
      directory: "backups",
      recipients: ["AGE-SECRET-KEY-1ABC", "me"],
      copyTo: { url: "sftp://me@host/a", region: "eu" },
    }),
  ).toEqual([
    "copyTo.hostKey: missing; expected: the server's public key",
    "copyTo.privateKey: missing; expected: the key that the server accepts",
    'copyTo.region: is for s3://…; url is "sftp://…@host/a"',
    'directory: "backups" is not an absolute path of letters, digits, dots, hyphens and underscores; example: /var/backups/kubeadm-ha',
    "keep: 0 is not above zero",
    "recipients[0]: is a private key, which belongs on no machine of the cluster; expected: the public one, age1…",
    "recipients[1]: \"me\" is not a public key of age; expected: age1…, as 'age-keygen' prints it, or ssh-ed25519 …",
    'schedule: "a\\nb" is not a calendar event of systemd; examples: hourly, 00/6:00, Mon..Fri 03:30',
  ]);
  expect(problems({ copyTo: { url: "s3://a", accessKeyId: "id" } })).toEqual([
    "copyTo.secretAccessKey: missing; accessKeyId and secretAccessKey go together",
    "recipients: missing; what is copied off the machines has to be encrypted",
  ]);
});

const name = (daysAgo: number, revision: number, machine = "cp-1") => {
  const time = new Date(Date.now() - daysAgo * 86_400_000).toISOString().replace(/[-:]|\.\d+/g, "");
  return `${machine}-${time}-r${revision}.tar.gz.age`;
};
const stale = (names: string[], keep: number, days: number) =>
  shell(`NAME=cp-1 KEEP=${keep} KEEP_DAYS=${days}; backup_stale <"$INPUT/names"`, {
    libraries: ["shell/backup/retention"],
    input: { names: `${names.join("\n")}\n` },
  }).stdout.split("\n");

test("what is kept: so many, so long, and the newest whatever its age; never another machine's, or what somebody put there", () => {
  const own = [name(1, 40), name(2, 30), name(3, 20), name(9, 10)];
  const others = [name(90, 1, "cp-10"), name(90, 1, "cp-1-a"), "notes.txt", "cp-1-old.tar.gz"];
  expect(stale([...own, ...others].reverse(), 2, 30)).toEqual([own[2], own[3], ""]);
  expect(stale([...own, ...others], 9, 5)).toEqual([own[3], ""]);
  expect(stale([name(90, 1), ...others], 1, 5)).toEqual([""]);
});

test("the newest of each machine below one heading; nothing of one that could not say", () => {
  const said = (...lines: string[]) => ({ status: 0, stdout: `${["AGE FILE", ...lines].join("\n")}\n`, stderr: "" });
  const machines = ["cp-1", "cp-2", "control-plane-3"].map((name) => ({ name }));
  const answers = [{ status: 255, stdout: "", stderr: "away" }, said("5m b", "2d a"), said()];
  expect(table(machines, answers, 1)).toBe("MACHINE         AGE FILE\ncp-2            5m b\n");
  expect(table(machines, answers.slice(0, 1), 1)).toBe("");
});

test("a snapshot that is damaged is no backup", () => {
  const { status, stderr } = shell(`head -c 1056 /dev/zero >"$there/a"; backup_check "$there/a"`, {
    libraries: ["shell/backup/save"],
    programs: { etcdutl: "echo '{}'" },
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/error: the snapshot is damaged: its SHA-256 is [0-9a-f]{16}…\n {2}expected: 0{16}…/);
});
