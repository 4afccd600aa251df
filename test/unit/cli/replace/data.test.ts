import { afterEach, expect, test, vi } from "vitest";
import * as ssh from "../../../../cli/lib/ssh/ssh";
import { describeBackups, separateReplicas } from "../../../../cli/replace/data";

afterEach(() => vi.restoreAllMocks());

test("workers with pods of one StatefulSet are replaced in separate updates", () => {
  const pods = ["db a", "db b", "queue b", "queue c", "db d"].map((pair) => pair.split(" "));
  const storage = { pods: pods.map(([set, node]) => ({ set, node })) };
  const parts = separateReplicas(
    [..."abcde"].map((name) => ({ name })),
    storage,
  );
  expect(parts.map((part) => part.map(({ name }) => name).join(""))).toEqual(["ace", "b", "d"]);
});

const [newer, older] = ["cp-1-20260102T000000Z-r9.tar.gz", "cp-1-20260101T000000Z-r5-before-restore.tar.gz"];

test.each([
  ["", [`  cp-1: ${newer} and 1 older`]],
  [`copied ${newer}`, [`  cp-1: ${older}`]],
  ["uploads", [`  cp-1: ${older}`]],
  [`copied ${newer}\ncopied ${older}`, []],
])("only the backups without a copy are listed: %j", async (copies, expected) => {
  const stdout = `file 1 /backups/${older}\nfile 1 /backups/${newer}\n${copies}\n`;
  vi.spyOn(ssh, "onMachine").mockResolvedValue({ status: 0, stdout, stderr: "" });
  const machines = ["cp-1", "cp-2"].map((name) => ({ name, role: "control-plane", ssh: {} }));
  expect((await describeBackups({ machines }, ["cp-1"])).slice(1, -1)).toEqual(expected);
});
