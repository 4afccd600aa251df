import { expect, test } from "vitest";
import { shell } from "../../../../support/shell/shell";

/** What becomes of a changed quota, in MiB, of an etcd whose database has 3 GiB; 0 is no flag. */
function change(present: number, next: number) {
  const unit = (quota: number) => `etcd\n${quota === 0 ? "" : `    - --quota-backend-bytes=${quota * 2 ** 20}\n`}`;
  return shell(`quota_refuse_small "$INPUT/present" "$INPUT/next"`, {
    libraries: ["shell/etcd/quota"],
    before: `PKI=$there`,
    input: { present: unit(present), next: unit(next) },
    programs: { etcdctl: `echo '[{"Status":{"dbSize":20480}},{"Status":{"dbSize":${3 * 2 ** 30},"dbSizeInUse":1}}]'` },
  });
}

test("a quota that the database does not fit in is refused, and any other is not", () => {
  for (const next of [0, 2048, 3072]) {
    const { status, stderr } = change(8192, next);
    expect(status, stderr).toBe(1);
    expect(stderr).toContain(`error: etcd's database has 3072 MiB, and is to have ${next || 2048} at most`);
  }
  for (const [present, next] of [
    [8192, 4096],
    [0, 8192],
    [0, 0],
    [2048, 2048],
  ])
    expect(change(present, next)).toMatchObject({ status: 0, stderr: "" });
});
