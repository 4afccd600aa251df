import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Member, memberLine, members } from "../../../../support/shell/leaver";
import { shell } from "../../../../support/shell/shell";

const d = { id: "d4", name: "cp-4", host: "10.0.0.14" };
const e = { id: "e5", name: "cp-5", host: "10.0.0.15" };
const learner = { ...d, name: undefined, learner: true };

/**
 * A fake etcd. A member is healthy if it can reach the leader. A line of the input file `cut` names two hosts that
 * cannot reach each other, or one host that is down.
 */
const programs = {
  etcdctl: `leader() { sed -n "s/^$(cat $there/input/leader), .*https:..\\(.*\\):2380.*/\\1/p" $there/input/members; }
  case $* in
    *" member list "*) cat $there/input/members ;;
    *" endpoint status "*) printf '"Leader" : %d\\n' "0x$(cat $there/input/leader)" ;;
    *" endpoint health")
      host=\${1#*//} host=\${host%:*}
      ! grep -qE "^($host $(leader)|$(leader) $host|$host)$" $there/input/cut ;;
    *" move-leader "*) [ ! -e $there/input/stays ] || exit 1; echo "\${*: -1}" >$there/input/leader ;;
    *" lock "*) [ ! -e $there/input/lockable ] || { echo held; exec tail -f /dev/null; } ;;
    *" member remove "*) sed -i "/^\${*: -1},/d" $there/input/members; echo "removed \${*: -1}" >>$there/events ;;
  esac`,
  curl: "[ -e $there/input/alive ]",
  kubectl: "exit 1",
};

/** Runs bash lines against a fake etcd that has these members. cp-2 (b2) is the leader. */
function run(list: Member[], lines: string, input: Record<string, string> = {}, libraries = ["shell/etcd/lock"]) {
  const text = list.map(memberLine).join("");
  const { read, ...result } = shell(lines, {
    libraries,
    programs,
    input: { members: text, leader: "b2\n", cut: "nobody\n", ...input },
  });
  return { ...result, events: read("events") };
}

describe("a network partition between two members", () => {
  const cut = "10.0.0.11 10.0.0.13\n";

  test("blocks the removal or restart of the leader if the leader is the only member that both can reach", () => {
    for (const check of ["after_removal", "during_restart"]) {
      const { status, stdout } = run(members, `etcd_quorum_${check} b2`, { cut });
      expect(status, check).toBe(1);
      expect(stdout).toMatch(/cp-1 is healthy, cp-3 does not respond/);
    }
    expect(run(members, "etcd_quorum_after_removal b2").status).toBe(0);
  });

  test("returns leadership to a member that cannot be removed, if that member was the leader", () => {
    const wait = (id: string) => `etcd_quorum_await 1 "quorum" etcd_quorum_after_removal ${id}`;
    const leader = ({ there }: { there: string }) => readFileSync(join(there, "input/leader"), "utf8").trim();
    const refused = run(members, wait("b2"), { cut });
    expect(refused.stderr).toMatch(/^error: waited \d s for quorum;.* 1 of the 2 .*healthy/);
    expect({ status: refused.status, leader: leader(refused) }).toEqual({ status: 1, leader: "b2" });
    expect(leader(run(members, wait("b2")))).not.toBe("b2");
    expect(leader(run(members, wait("c3"), { cut: "10.0.0.11\n" }))).toBe("b2");
  });

  test("allows the removal of the leader if the other members still have quorum", () => {
    const { status, stdout } = run([...members, d, e], "etcd_quorum_after_removal b2", { cut });
    expect(status).toBe(0);
    expect(stdout).toMatch(/^3 of the 4 .*healthy.* needs 3, learners: 0 /);
  });

  test("fails the quorum check without counting members if the leadership transfer fails", () => {
    const { status, stdout } = run(members, "etcd_quorum_after_removal b2", { stays: "" });
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
  });
});

describe("a learner", () => {
  const later = (seconds: number) => `etcd_quorum_after_removal b2 || true; SECONDS=$((SECONDS + ${seconds}))\n`;
  const withLearner = [...members, learner];

  test("blocks a removal for as long as it responds", () => {
    const { status, stdout, events } = run(withLearner, `${later(500)} etcd_quorum_after_removal b2`, { alive: "" });
    expect({ status, events }).toEqual({ status: 1, events: "" });
    expect(stdout).toMatch(/learners: 1 .*cp-1 is healthy, cp-3 is healthy, \S+10\.0\.0\.14:2380 .*is responding/);
  });

  test("still blocks a removal if it has been unreachable for less than 60 s", () => {
    const { status, stdout, events } = run(withLearner, `${later(50)} etcd_quorum_after_removal b2`);
    expect({ status, events }).toEqual({ status: 1, events: "" });
    expect(stdout).toMatch(/learner .*not responded for 50 s.* 60 s/);
  });

  test("is removed after 60 s if its machine is no longer on the allowlist, even if it responds", () => {
    const check = "etcd_quorum_after_removal b2";
    const lines = `${check} || true; SECONDS=$((SECONDS + 61)); ${check} || true; ${check}`;
    const listed = (host: string) =>
      run(withLearner, lines, { alive: "", admitted: `cp-1 10.0.0.11\ncp-9 10.0.0.9 ${host}\n` });
    const { status, stdout, events } = listed("10.0.0.140");
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(stdout).toMatch(/learner .*missing from the configuration for 0 s.* 60 s/);
    expect(listed("10.0.0.14").events).toBe("");
  });

  // Waiting for the etcd lock could deadlock: another joining node may hold it while it waits for this learner's
  // removal.
  test("is removed without the etcd lock when its interrupted join is repeated", () => {
    const { status, stderr, events } = run(withLearner, "etcd_prune cp-4 https://10.0.0.14:2380", { alive: "" });
    expect(stderr).toMatch(/^removing .*cp-4 \(d4\).*\n$/);
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(run(members, "etcd_prune cp-2 https://10.0.0.12:2380").stderr).toMatch(/cannot acquire .*lock/);
  });

  test("is removed within 30 s by a joining node that holds the etcd lock, if it is unreachable", () => {
    // The clock starts when the node has the lock.
    const lines = `sleep() { ! grep -q . "$ETCD_HELD" || SECONDS=$((SECONDS + 4)); }; etcd_join_lock; echo "$SECONDS"`;
    const { status, stdout, events } = run(withLearner, lines, { lockable: "" }, ["control-plane/etcd-join-preflight"]);
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
    expect(Number(stdout)).toBeLessThan(30);
  });

  test("gets a new 60 s timeout each time it responds", () => {
    const between = `touch $INPUT/alive; ${later(0)} rm $INPUT/alive\n`;
    expect(run(withLearner, `${later(50)}${between}${later(50)} etcd_quorum_after_removal b2`).events).toBe("");
  });

  test.each([
    ["removal", "etcd_quorum_after_removal b2"],
    ["restart", "etcd_quorum_during_restart b2"],
    ["join", "etcd_quorum_settled"],
  ])("blocks a %s for only 60 s if its machine has failed", (_, check) => {
    const { status, events } = run(
      withLearner,
      `${check} || true; SECONDS=$((SECONDS + 61)); ${check} || true; ${check}`,
    );
    expect({ status, events }).toEqual({ status: 0, events: "removed d4\n" });
  });
});
