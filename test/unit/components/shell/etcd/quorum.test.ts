import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Member, memberLine, members } from "../../../../support/shell/leaver";
import { shell } from "../../../../support/shell/shell";

const d = { id: "d4", name: "cp-4", host: "10.0.0.14" };
const e = { id: "e5", name: "cp-5", host: "10.0.0.15" };
const learner = { ...d, name: undefined, learner: true };

/** What etcd says and does: a member answers where it reaches the one that leads; no pair of `cut` (two hosts) does. */
const programs = {
  etcdctl: `leader() { sed -n "s/^$(cat $there/input/leader), .*https:..\\(.*\\):2380.*/\\1/p" $there/input/members; }
  case $* in
    *" member list "*) cat $there/input/members ;;
    *" endpoint status "*) printf '"Leader" : %d\\n' "0x$(cat $there/input/leader)" ;;
    *" endpoint health")
      host=\${1#*//} host=\${host%:*}
      ! grep -qE "^($host $(leader)|$(leader) $host|$host)$" $there/input/cut ;;
    *" move-leader "*) [ ! -e $there/input/stays ] || exit 1; echo "\${*: -1}" >$there/input/leader ;;
    *" member remove "*) sed -i "/^\${*: -1},/d" $there/input/members; echo "removed \${*: -1}" >>$there/events ;;
  esac`,
  curl: "[ -e $there/input/alive ]",
};

/** Runs lines where these are members. */
function asked(of: Member[], lines: string, input: Record<string, string> = {}, libraries = ["shell/etcd/lock"]) {
  const text = of.map(memberLine).join("");
  const { read, ...ended } = shell(lines, {
    libraries,
    programs,
    input: { members: text, leader: "b2\n", cut: "nobody\n", ...input },
  });
  return { ...ended, events: read("events") };
}

describe("members that do not reach each other", () => {
  const cut = "10.0.0.11 10.0.0.13\n";

  test("are no quorum once the one is gone by way of whom both answer: it hands over before they are asked", () => {
    for (const check of ["after_removal", "during_restart"]) {
      const { status, stdout } = asked(members, `etcd_quorum_${check} b2`, { cut });
      expect(status, check).toBe(1);
      expect(stdout).toContain("(cp-1 healthy, cp-3 does not answer)\n");
    }
    expect(asked(members, "etcd_quorum_after_removal b2").status).toBe(0);
  });

  test("have the one for a leader again that they cannot do without, if it was", () => {
    const wait = (id: string) => `etcd_quorum_await 1 "an etcd that can spare it" etcd_quorum_after_removal ${id}`;
    const leader = ({ there }: { there: string }) => readFileSync(join(there, "input/leader"), "utf8").trim();
    const refused = asked(members, wait("b2"), { cut });
    expect(refused.stderr).toMatch(/^error: waited \d s for an etcd that can spare it; last seen: without it 2 voters/);
    expect({ status: refused.status, leader: leader(refused) }).toEqual({ status: 1, leader: "b2" });
    expect(leader(asked(members, wait("b2")))).not.toBe("b2");
    expect(leader(asked(members, wait("c3"), { cut: "10.0.0.11\n" }))).toBe("b2");
  });

  test("are a quorum with others that both of them reach", () => {
    const { status, stdout } = asked([...members, d, e], "etcd_quorum_after_removal b2", { cut });
    expect(status).toBe(0);
    expect(stdout).toContain("4 voters, 3 of them healthy, 3 needed, 0 learners in flight");
  });

  test("are not asked as long as that one leads on", () => {
    const { status, stdout } = asked(members, "etcd_quorum_after_removal b2", { stays: "" });
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
  });
});

describe("a learner", () => {
  const later = (seconds: number) => `etcd_quorum_after_removal b2 || true; SECONDS=$((SECONDS + ${seconds}))\n`;
  const of = [...members, learner];

  test("that answers is waited for, however long it takes", () => {
    const { status, stdout, events } = asked(of, `${later(500)} etcd_quorum_after_removal b2`, { alive: "" });
    expect({ status, events }).toEqual({ status: 1, events: "" });
    expect(stdout).toContain("1 learners in flight (cp-1 healthy, cp-3 healthy, https://10.0.0.14:2380 is a learner");
  });

  test("that does not answer for less than a minute is, too", () => {
    const { status, stdout, events } = asked(of, `${later(50)} etcd_quorum_after_removal b2`);
    expect({ status, events }).toEqual({ status: 1, events: "" });
    expect(stdout).toMatch(/is a learner that has not answered for 50 s \(removed after 60\)\)\n$/);
  });

  test("that answers, and whose machine was taken off the list, is given up like that", () => {
    const check = "etcd_quorum_after_removal b2";
    const lines = `${check} || true; SECONDS=$((SECONDS + 61)); ${check} || true; ${check}`;
    const listed = (host: string) =>
      asked(of, lines, { alive: "", admitted: `cp-1 10.0.0.11\ncp-9 10.0.0.9 ${host}\n` });
    const { status, stdout, events } = listed("10.0.0.140");
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(stdout).toContain("is a learner that has been in no list for 0 s (removed after 60)");
    expect(listed("10.0.0.14").events).toBe("");
  });

  // Who has the lock may wait for nothing else: two machines whose joins were interrupted would wait for each other.
  test("of an interrupted join is removed by who repeats it, whoever has the lock", () => {
    const { status, stderr, events } = asked(of, "etcd_prune cp-4 https://10.0.0.14:2380", { alive: "" });
    expect(stderr).toBe("removing the stale member cp-4 (d4) from etcd\n");
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(asked(members, "etcd_prune cp-2 https://10.0.0.12:2380").stderr).toContain("etcd gives nobody its lock");
  });

  test("that does not answer is given up within seconds by who has its turn to join", () => {
    const lines = `etcd_hold() { :; }; sleep() { SECONDS=$((SECONDS + 4)); }; etcd_join_lock; echo "$SECONDS"`;
    const { status, stdout, events } = asked(of, lines, {}, ["control-plane/etcd-join-preflight"]);
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(Number(stdout)).toBeLessThan(30);
  });

  test("that answers in between begins anew", () => {
    const between = `touch $INPUT/alive; ${later(0)} rm $INPUT/alive\n`;
    expect(asked(of, `${later(50)}${between}${later(50)} etcd_quorum_after_removal b2`).events).toBe("");
  });

  test.each([
    ["leaves", "etcd_quorum_after_removal b2"],
    ["is started again", "etcd_quorum_during_restart b2"],
    ["joins", "etcd_quorum_settled"],
  ])("of a machine that died holds up nobody who %s for longer than that", (_, check) => {
    const { status, events } = asked(of, `${check} || true; SECONDS=$((SECONDS + 61)); ${check} || true; ${check}`);
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
  });
});
