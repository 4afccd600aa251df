import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { runningMachine, runOn, state } from "../../../support/shell/running-node";

const data = "x".repeat(512);
const checksum = createHash("sha256").update(data).digest("hex").replaceAll(/../g, "\\x$&");

/** Takes a backup. `leader` is a shell condition, which decides whether a linearizable read succeeds. */
function backUp(leader: string, programs: Record<string, string> = {}) {
  const etcdctl = `case $* in
    *" snapshot save "*) printf '${data}${checksum}' >"\${@: -1}"; touch $there/saved ;;
    *" endpoint status "*) echo '{"version":"3.7.0","dbSize":512}' ;;
    *--consistency=s*) ;;
    *" get "*) ${leader} ;;
  esac`;
  const etcdutl = `echo '{"revision":12}'`;
  const machine = runningMachine("etcd", { etcdctl, etcdutl, df: "echo 9999999 9999999", ...programs });
  const { root } = machine;
  machine.write("/etc/kubernetes/pki/etcd/ca.crt", "");
  machine.write(
    "/etc/kubeadm-ha/backup/settings",
    `NAME=cp-1 DIRECTORY=${root}/backups METRICS=${root} KEEP=2 KEEP_DAYS=30 WITH_PKI= COPY_TO= MOUNT=`,
  );
  const { status, stderr } = runOn(machine, "backup/backup.sh");
  const [file] = machine.below("/backups").filter((name) => name.endsWith(".gz"));
  return {
    status,
    stderr,
    file,
    about: machine.run([], `tar -xzOf ${root}/backups/${file} ./about`).stdout,
    report: machine.read(`root${state}/last-backup`),
    metrics: machine.read("root/kubeadm-ha-backup.prom"),
  };
}

test.each([
  ["a leader", "true"],
  ["a leader after an election", "[ -e $there/elected ] || ! touch $there/elected"],
])("a backup with %s succeeds", (_, leader) => {
  const { status, stderr, file, about, metrics } = backUp(leader);
  expect(status, stderr).toBe(0);
  expect(file).toMatch(/Z-r12\.tar\.gz$/);
  expect(about).not.toContain("leader=");
  expect(metrics).toContain("kubeadm_ha_backup_failed 0\n");
});

test.each([
  ["before", "[ -e $there/saved ]"],
  ["after", "[ ! -e $there/saved ]"],
])("without a leader %s the snapshot, the backup is saved, marked, and reported as failed", (_, leader) => {
  const { status, file, about, report, metrics } = backUp(leader);
  expect(status).toBe(1);
  expect(file).toMatch(/Z-r12-no-leader\.tar\.gz$/);
  expect(about).toContain("\nleader=no\n");
  expect(report).toMatch(new RegExp(`^tried=.*\nerror=.*no leader.*${file}.*\n$`));
  expect(metrics).toMatch(/^kubeadm_ha_backup_failed 1$.*_timestamp_seconds 0$/ms);
});

test("a backup that is killed reports the signal, not its last progress line", () => {
  // The backup's own last line depends on how long the archive takes, so `mv` prints one before it kills the backup.
  const mv = '[[ $1 != *.part ]] || { echo "moving the archive" >&2; exec kill -KILL $PPID; }; command -p mv "$@"';
  const { status, report } = backUp("true", { mv });
  expect(status).toBe(137);
  expect(report).toMatch(/^error=the backup was killed by SIGKILL; last output: moving the archive$/m);
});
