import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** Validates a quota change, in MiB, for a 3 GiB database. A quota of 0 means that the flag is not set. */
function change(present: number, next: number) {
  const unit = (quota: number) => `etcd\n${quota === 0 ? "" : `    - --quota-backend-bytes=${quota * 2 ** 20}\n`}`;
  return shell(`quota_refuse_small "$INPUT/present" "$INPUT/next"`, {
    libraries: ["shell/etcd/quota"],
    before: `PKI=$there`,
    input: { present: unit(present), next: unit(next) },
    programs: { etcdctl: `echo '[{"Status":{"dbSize":20480}},{"Status":{"dbSize":${3 * 2 ** 30},"dbSizeInUse":1}}]'` },
  });
}

test("rejects a quota change only if it lowers the quota to the database size or less", () => {
  for (const next of [0, 2048, 3072]) {
    const { status, stderr } = change(8192, next);
    expect(status, stderr).toBe(1);
    expect(stderr).toMatch(new RegExp(`^error: .*database .*3072 MiB.* quota .*${next || 2048} MiB`));
  }
  for (const [present, next] of [
    [8192, 4096],
    [0, 8192],
    [0, 0],
    [2048, 2048],
  ])
    expect(change(present, next)).toMatchObject({ status: 0, stderr: "" });
});
