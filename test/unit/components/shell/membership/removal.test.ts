import { describe, expect, test } from "vitest";
import { type Member, memberLine, members } from "../../../../support/shell/leaver";
import { shell } from "../../../../support/shell/shell";

const [a, b, c] = members;
const learner = { id: "d4", name: "cp-4", host: "10.0.0.14", learner: true };

/** A fake etcdctl. The input file `list` has the members, and `dead` has the client URLs that do not respond. */
const etcdctl = `case $* in
  *" member list "*) [ ! -e $there/input/silent ] || exit 1; cat $there/input/list ;;
  *" endpoint health"*) ! grep -qxF -- "\${1#--endpoints=}" $there/input/dead ;;
  *) echo "$*" >>$there/calls ;;
esac`;

function checkRemoval(id: string, list: Member[], dead: string[] = []) {
  const { status, stdout } = shell(`removal_keeps_quorum ${id} || exit 1`, {
    libraries: ["shell/membership/removal"],
    programs: { etcdctl, curl: "exit 7", kubectl: "exit 1" },
    input: { list: list.map(memberLine).join(""), dead: dead.map((host) => `https://${host}:2379\n`).join("") },
  });
  return { status, stdout };
}

/** Matches the quorum check's output when two voting etcd members remain. `states` is a regex for their health. */
const summary = (healthy: number, learners: number, states: string) =>
  expect.stringMatching(new RegExp(`^${healthy} of the 2 .* needs 2, learners: ${learners} \\(${states}\\)\n$`));

describe("the quorum check before a member is removed", () => {
  test("queries each remaining member, and passes only if they have quorum", () => {
    expect(checkRemoval("b2", members)).toEqual({
      status: 0,
      stdout: summary(2, 0, "cp-1 is healthy, cp-3 is healthy"),
    });
    expect(checkRemoval("b2", members, [c.host])).toEqual({
      status: 1,
      stdout: summary(1, 0, "cp-1 is healthy, cp-3 does not respond"),
    });
    expect(checkRemoval("b2", members, [b.host]).status, "removal of a failed member").toBe(0);
  });

  test("fails if only one voting member would remain, even though that member would have quorum", () => {
    expect(checkRemoval("b2", [a, b]).stdout).toMatch(/2 voting members must remain.* one machine at a time/);
    expect(checkRemoval("b2", [a, b]).status).toBe(1);
    expect(checkRemoval("b2", [a, b, learner]).status).toBe(1);
  });

  test("fails while a learner is joining, but passes for the learner itself if two voting members remain", () => {
    expect(checkRemoval("b2", [a, b, c, learner])).toEqual({
      status: 1,
      stdout: summary(2, 1, "cp-1 is healthy, cp-3 is healthy, cp-4 .*learner .*not responded for 0 s.* 60 s.*"),
    });
    expect(checkRemoval("d4", [a, b, learner])).toEqual({ status: 0, stdout: "" });
    expect(checkRemoval("d4", [a, learner]).status).toBe(1);
  });

  test("fails if the etcd members cannot be listed", () => {
    const { status } = shell("removal_keeps_quorum b2 || exit 1", {
      libraries: ["shell/membership/removal"],
      programs: { etcdctl },
      input: { silent: "" },
    });
    expect(status).toBe(1);
  });
});

/** A fake `etcdctl lock`, which records when it acquires and releases the lock. */
const holder = `echo "$1 $2 $# \${*: -3}" >>$there/words
until mkdir $there/lock 2>/dev/null; do sleep 0.1; done
trap 'echo free >>$there/events; rmdir $there/lock; exit' TERM
echo "kubeadm-ha/etcd/1"; echo held >>$there/events; while :; do sleep 0.1; done`;
const hold = (lines: string, programs: Record<string, string> = { etcdctl: holder }) =>
  shell(`etcd_use https://a:2379,https://c:2379\n${lines}\n`, { libraries: ["shell/etcd/lock"], programs });
/** Waits up to 5 s for the background etcdctl to release the lock. */
const wait = "for i in {1..50}; do [ -e $there/lock ] || break; sleep 0.1; done";

describe("the etcd lock", () => {
  test("is acquired through the selected members, and is free after etcd_release", () => {
    const { status, stdout, stderr, read } = hold(
      "etcd_hold 20; ls -d $there/lock; etcd_release; ls -d $there/lock 2>/dev/null || echo free; etcd_release",
    );
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/\/lock\nfree\n$/);
    expect(read("events")).toBe("held\nfree\n");
    expect(read("words")).toMatch(
      /^--endpoints=https:\/\/a:2379,https:\/\/c:2379 .* lock --ttl=30 kubeadm-ha\/etcd\n$/,
    );
  });

  test.each([
    ["exits", "exit 0"],
    ["fails", "fail nothing"],
    ["is killed", "kill -KILL $$"],
    ["is terminated by its timeout", "kill -TERM $$; sleep 1"],
  ])("is released when the shell that holds it %s", (_, end) => {
    const { read, stderr } = hold(`bash -euc '
      . $0; INPUT=$1 there=$2; load shell/etcd/lock; etcd_hold 20; ${end}' "$SCRIPT_ROOT/shell/load.sh" $INPUT $there || true
      ${wait}`);
    expect(read("events"), stderr).toBe("held\nfree\n");
  });

  test("is acquired only after another machine releases it", () => {
    const { status, stderr, read } = hold(
      `mkdir $there/lock; (sleep 1; echo over >>$there/events; rmdir $there/lock) & etcd_hold 20; etcd_release`,
    );
    expect(status, stderr).toBe(0);
    expect(read("events")).toBe("over\nheld\nfree\n");
  });

  test("is never acquired if the wait times out", () => {
    const { status, stderr, read } = hold("mkdir $there/lock; etcd_hold 1");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: waited \d s for another machine .*etcd lock\n$/);
    expect(read("events")).toBe("");
  });

  test("is not requested if /run is full, because the script would not notice that it holds the lock", () => {
    const { status, stderr, read } = hold("ln -s /dev/full $INPUT/etcd-lock; etcd_hold 1");
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot write \S+etcd-lock on .*to do: check with df/s);
    expect(read("events")).toBe("");
  });

  test("is reported into space that was allocated before the wait, in which /run may fill up", () => {
    const { status, stderr, read } = hold("etcd_hold 20; etcd_release", {
      etcdctl: `stat -L -c %s /proc/$$/fd/1 | cat >$there/size\n${holder}`,
    });
    expect(status, stderr).toBe(0);
    expect(Number(read("size"))).toBeGreaterThan(0);
  });

  test("is requested three times before the step fails with etcd's error", () => {
    const { status, stderr, read } = hold("etcd_hold 20; echo held", {
      etcdctl: 'echo asked >>$there/events; echo "Error: context deadline exceeded" >&2; exit 1',
    });
    expect(status).toBe(1);
    expect(read("events")).toBe("asked\nasked\nasked\n");
    expect(stderr).toMatch(/^error: cannot acquire .*lock .*3 attempts: Error: context deadline exceeded\n/);
    expect(stderr).toMatch(/expected: .*majority.*\n {2}to do: .*'pulumi up'/);
  });

  test("is acquired if only the third attempt succeeds", () => {
    const failsTwice = `echo asked >>$there/asked; [ "$(wc -l <$there/asked)" -ge 3 ] || exit 1\n${holder}`;
    const { status, stderr, read } = hold("etcd_hold 20; etcd_release", { etcdctl: failsTwice });
    expect(status, stderr).toBe(0);
    expect(read("events")).toBe("held\nfree\n");
  });
});
