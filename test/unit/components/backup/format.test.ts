import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";
import { shell } from "../../../support/shell/shell";

/** Runs `restore.sh check` on a backup archive whose metadata file, `about`, has these extra lines. */
function check(lines: string): { status: number | null; stderr: string } {
  return runStep("cli/restore/restore.sh", {
    args: ["check"],
    input: { about: lines },
    files: { "pki/etcd/ca.crt": "the etcd CA\n" },
    programs: { kubelet: "echo Kubernetes v1.37.2" },
    prelude: `
      MANIFESTS=$STATE/manifests
      mkdir -p "$STATE/restore"
      echo "ca=$(sha256sum <"$PKI/etcd/ca.crt" | cut -d' ' -f1)" >>"$INPUT/about"
      tar -C "$INPUT" -czf "$STATE/restore/backup.tar.gz" ./about`,
  });
}

test("a new archive records its format", () => {
  const { stdout } = shell('NAME=cp-1 DIRECTORY=$INPUT ETCD_PKI=$INPUT; backup_about "revision=7"', {
    libraries: ["shell/backup/save"],
    input: { "ca.crt": "the etcd CA\n", ".etcd": '{"version":"3.6.16"}' },
    programs: { etcdctl: "exit 0" },
  });
  expect(stdout.split("\n")).toContain("format=1");
});

test.each([
  ["format 1", "format=1\n"],
  ["no recorded format", ""],
])("an archive with %s passes the check", (_, lines) => {
  const { status, stderr } = check(lines);
  expect(status, stderr).toBe(0);
});

test.each(["2", "10", "0", "1.1", "next", "99999999999999999999"])(
  "an archive with format %s is rejected",
  (format) => {
    const { status, stderr } = check(`format=${format}\n`);
    expect(status).toBe(1);
    expect(stderr).toContain(`archive format ${format},`);
    expect(stderr).toContain("cannot read");
    expect(stderr).toContain("nothing was changed");
  },
);
