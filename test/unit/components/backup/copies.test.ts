import { expect, test } from "vitest";
import { renderBackupFiles } from "../../../../components/backup/files";
import { backupPolicy } from "../../../../components/machines/aws/policies";
import { shell } from "../../../support/shell/shell";

const settings = `BACKUP_SETTINGS=$INPUT DIRECTORY=$WORK METRICS=$there NAME=cp-1 COPY_TO=copy:a MOUNT= KEEP=1 KEEP_DAYS=1
KUBE_CONFIG=$there/admin.conf PKI=$INPUT/pki WITH_PKI=`;
const run = (lines: string, more = {}) => shell(`${settings}\n${lines}`, { libraries: ["shell/backup/save"], ...more });

test.each([
  ["1.53.3-DEV", 1],
  ["1.54.0", 0],
])("an SFTP copy with rclone %s exits with %i", (version, status) => {
  const programs = { rclone: `echo "$*" >>$there/calls; echo rclone v${version}` };
  const result = run("backup_copy $INPUT/known_hosts", { programs, input: { known_hosts: "" } });
  expect([result.status, result.read("calls").includes("copyto")], result.stderr).toEqual([status, status === 0]);
});

test("a failed copy does not advance the time of the last success, even if release 0.3 recorded that time", () => {
  const { read } = run(`printf 'error=\\nsaved=1970-01-01T00:01:00Z\\n' >$BACKUP_REPORT; touch $WORK/a-r1.gz
    for _ in 1 2; do backup_note_saved $WORK/a-r1.gz; backup_note 'the copy failed'; done`);
  expect(read("kubeadm-ha-backup.prom")).toContain("\nkubeadm_ha_backup_last_success_timestamp_seconds 60\n");
});

test.each([
  [{}, ""],
  [{ recipients: "age1" }, "encryption.yaml\npki\nrecovery\n"],
])("only an encrypted archive gains keys (%j)", (more, files) => {
  const input = { "security/encryption.yaml": "", "pki/etcd/ca.key": "", ...more };
  const create = "mkdir $STATE/recovery; touch $KUBE_CONFIG $PKI/{ca,front-proxy-ca,etcd/ca,sa}.{crt,key,pub}";
  expect(run(`${create}; backup_add_keys $WORK; ls $WORK`, { input })).toMatchObject({ status: 0, stdout: files });
});

test.each(["s3://bucket", "s3://bucket/a", "/mnt/a", "sftp://u@h/a"])(
  "a trailing slash after %s changes nothing",
  (url) => {
    const render = (url) => renderBackupFiles({ copyTo: { url } }, { withPki: false, installArgs: [] });
    expect(render(`${url}/`)).toEqual(render(url));
  },
);

test("the AWS policy can clean up a failed upload, and a write-only policy neither reads nor deletes", () => {
  for (const writeOnly of [false, true]) expect(backupPolicy("b", writeOnly)).toContain("s3:AbortMultipartUpload");
  expect(backupPolicy("b", true)).not.toMatch(/s3:(GetObject|List|Delete)/);
});
