import { describe, expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

const run = (lines: string, programs: Record<string, string> = {}) =>
  shell(`ROLLBACK=$STATE/backup\nrollback_drop\n${lines}`, {
    libraries: ["shell/host/rollback"],
    input: { new: "new\n", other: "other\n" },
    before: `mkdir -p "$there/etc"; echo old >"$there/etc/a"; chmod 640 "$there/etc/a"`,
    programs,
  });

describe("a file that a rollout replaces", () => {
  test("is restored with its mode, or deleted if it did not exist before", () => {
    const { status, stdout, stderr } = run(`
      rollback_replace "$INPUT/new" "$there/etc/a" 0600
      rollback_replace "$INPUT/new" "$there/etc/b"
      cat "$there/etc/a" "$there/etc/b"
      echo kubelet 1.36.3 >"$ROLLBACK/packages"
      rollback_targets | sed "s|$there||"
      rollback_restore $(rollback_targets)
      cat "$there/etc/a"; stat -c %a "$there/etc/a"; ls -A "$there/etc"`);
    expect(stderr).toBe("");
    expect({ status, stdout }).toEqual({ status: 0, stdout: "new\nnew\n/etc/a\n/etc/b\nold\n640\na\n" });
  });

  test("keeps its first saved copy until the rollout is verified, even if it is replaced again", () => {
    const { stdout } = run(`
      rollback_replace "$INPUT/new" "$there/etc/a"; rollback_replace "$INPUT/other" "$there/etc/a"
      rollback_restore "$there/etc/a"; cat "$there/etc/a"
      rollback_is_unverified && echo unverified; rollback_drop; rollback_is_unverified || echo verified`);
    expect(stdout).toBe("old\nunverified\nverified\n");
  });

  test("has its copy synced to disk first, so that a crash cannot leave an empty copy", () => {
    const { status, stdout } = run(`rollback_replace "$INPUT/new" "$there/etc/a"; sed "s|$there||g" "$there/order"`, {
      sync: 'echo "sync $* with $(cat "$there/etc/a")" >>"$there/order"',
    });
    expect(status).toBe(0);
    expect(stdout).toBe(
      "sync /state/backup/etc/a.new with old\nsync -f /state/backup with old\nsync -f /state with old\n",
    );
  });

  test("is not changed if its copy cannot be saved", () => {
    const { status, stderr, read } = run('rollback_replace "$INPUT/new" "$there/etc/a"', { sync: "exit 1" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot save .*copy of .*\/etc\/a on /);
    expect(read("etc/a")).toBe("old\n");
  });
});

test("migrates the saved files of an unfinished version 0.1 rollout", () => {
  const { status, stdout } = shell(`ROLLBACK=$STATE/backup; rollback_adopt; rollback_targets; ls "$STATE"`, {
    libraries: ["shell/host/rollback"],
    before: `mkdir "$STATE/former"; for f in config.yaml etcd.yaml; do echo "$f" >"$STATE/former/$f"; done; ROLLBACK=$STATE/backup`,
  });
  expect(status).toBe(0);
  expect(stdout).toBe("/etc/kubernetes/manifests/etcd.yaml\n/var/lib/kubelet/config.yaml\nbackup\nbefore\n");
});
