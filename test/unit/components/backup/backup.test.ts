import { expect, test } from "vitest";
import { table } from "../../../../cli/backup/backup";
import { parseTarget } from "../../../../components/backup/destination";
import { renderBackupFiles } from "../../../../components/backup/files";
import type { BackupOptions } from "../../../../components/backup/options";
import { checkConfig } from "../../../../stacks/program/config";
import { labConfig } from "../../../support/fixtures";
import { shell } from "../../../support/shell/shell";

const key = `age1${"q".repeat(58)}`;
const files = (options: object) => renderBackupFiles(options, { withPki: false, installArgs: ["packages"] });

test("renders the default backup settings and timer", () => {
  const { "snapshots/kubeadm-ha-backup.service": _, ...rendered } = files({});
  expect(rendered).toMatchSnapshot();
});

test("renders the rclone configuration for each kind of storage, with SSH keys in separate files", () => {
  const copy = (copyTo: object) => {
    const {
      "snapshots/settings": settings,
      "snapshots/recipients": recipients,
      ...rendered
    } = files({
      recipients: [key],
      copyTo,
    });
    const shown = Object.entries(rendered).filter(([path]) => /rclone|key$|known/.test(path));
    return { recipients, target: settings.match(/^(COPY_TO|MOUNT)=.*/gm), ...Object.fromEntries(shown) };
  };
  expect([
    copy({ url: "/mnt/backups" }),
    copy({ url: "sftp://me@10.0.0.9:2222/srv/a", hostKey: "ssh-ed25519 AAAA", privateKey: "a key" }),
    copy({ url: "s3://bucket/a", endpoint: "https://s3.test", accessKeyId: "id", secretAccessKey: "word" }),
    copy({ url: "s3://bucket" }),
  ]).toMatchSnapshot();
});

test("parses a backup destination, and rejects invalid URLs", () => {
  expect(parseTarget("sftp://me@[fd00::9]/srv")).toEqual({
    kind: "sftp",
    path: "/srv",
    login: { user: "me", host: "fd00::9", port: 22 },
  });
  for (const url of ["", "mnt", "ftp://a/b", "sftp://host/a", "s3://", "/a b", "s3://a\nb"])
    expect(() => parseTarget(url), url).toThrow(/not a valid .*destination/);
});

test("reports all problems in the backup options at once", () => {
  const problems = (backup: object) => {
    try {
      checkConfig({ ...labConfig, cluster: { ...labConfig.cluster, backup: backup as BackupOptions } });
      return [];
    } catch (error) {
      const [, ...lines] = (error as Error).message.split("\n");
      return lines.map((line) => line.replace("  cluster.backup.", ""));
    }
  };
  const matching = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));
  expect(problems({ schedule: "hourly", recipients: [key], copyTo: { url: "/mnt/a" } })).toEqual([]);
  const invalid = problems({
    schedule: "a\nb",
    keep: 0,
    directory: "backups",
    recipients: ["AGE-SECRET-KEY-1ABC", "me"],
    copyTo: { url: "sftp://me@host/a", region: "eu" },
  });
  expect(invalid.join("\n")).not.toContain("AGE-SECRET-KEY-1ABC");
  expect(invalid).toEqual(
    matching(
      /^copyTo\.hostKey: missing/,
      /^copyTo\.privateKey: missing/,
      /^copyTo\.region: .*only .*s3:\/\/.*"sftp:\/\/…@host\/a"/,
      /^directory: "backups" .*absolute path/,
      /^keep: 0 .*greater than 0/,
      /^recipients\[0\]: is a private key.*public key/,
      /^recipients\[1\]: "me" .*not an age public key/,
      /^schedule: "a\\nb" .*not a systemd calendar/,
    ),
  );
  expect(problems({ copyTo: { url: "s3://a", accessKeyId: "id" } })).toEqual(
    matching(/^copyTo\.secretAccessKey: missing.*accessKeyId/, /^recipients: missing.*encrypted/),
  );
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

test("prunes a machine's own backups by count and age, but keeps its newest backup and all other files", () => {
  const own = [name(1, 40), name(2, 30), name(3, 20), name(9, 10)];
  const others = [name(90, 1, "cp-10"), name(90, 1, "cp-1-a"), "notes.txt", "cp-1-old.tar.gz"];
  expect(stale([...own, ...others].reverse(), 2, 30)).toEqual([own[2], own[3], ""]);
  expect(stale([...own, ...others], 9, 5)).toEqual([own[3], ""]);
  expect(stale([name(90, 1), ...others], 1, 5)).toEqual([""]);
});

test("lists the newest backups of each machine under one heading, and omits unreachable machines", () => {
  const listing = (...lines: string[]) => ({ status: 0, stdout: `${["AGE FILE", ...lines].join("\n")}\n`, stderr: "" });
  const machines = ["cp-1", "cp-2", "control-plane-3"].map((name) => ({ name }));
  const answers = [{ status: 255, stdout: "", stderr: "unreachable" }, listing("5m b", "2d a"), listing()];
  expect(table(machines, answers, 1)).toBe("MACHINE         AGE FILE\ncp-2            5m b\n");
  expect(table(machines, answers.slice(0, 1), 1)).toBe("");
});

test("rejects a snapshot with a wrong checksum", () => {
  const { status, stderr } = shell(`head -c 1056 /dev/zero >"$there/a"; backup_check "$there/a"`, {
    libraries: ["shell/backup/save"],
    programs: { etcdutl: "echo '{}'" },
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/error: .*snapshot is corrupt.* [0-9a-f]{16}…\n {2}expected: 0{16}…/);
});
