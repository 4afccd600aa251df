import { describe, expect, test } from "vitest";
import { type Member, memberLine, members } from "../../../support/shell/leaver";
import { shell } from "../../../support/shell/shell";

const [a, b, c] = members;
const five = [...members, { id: "e5", name: "cp-5", host: "10.0.0.15" }, { id: "f6", name: "cp-6", host: "10.0.0.16" }];
const unstarted = { id: "d4", host: "10.0.0.14", learner: true };

/**
 * Runs etcd_join_prepare for the new node cp-4. `list` has the allowed node names, `of` the current etcd members, and
 * `dead` the unreachable members.
 */
function preflight(
  list: string[],
  dead: Member[],
  { of = members, version = "3.6.10", deadline = 2, before = "", node = "cp-4", run = "", former = "" } = {},
) {
  const urls = dead.map(({ host }) => `https://${host}:2379\n`).join("");
  const { read, ...ended } = shell(`DEADLINE=$((SECONDS + ${deadline})); ${run || `etcd_join_prepare ${node}`}`, {
    libraries: ["control-plane/etcd-join-preflight"],
    input: {
      nodes: list.map((name) => `${name} 10.0.0.1 DNS:${name}.example.com\n`).join(""),
      members: of.map(memberLine).join(""),
      dead: urls,
    },
    programs: {
      kubectl: `${before}\ncat $there/input/nodes; echo --; echo "${former}"`,
      etcdctl: `case $* in
        *" member list "*) cat $there/input/members ;;
        *" endpoint health"*) ! grep -qxF -- "\${1#--endpoints=}" $there/input/dead ;;
        *" endpoint status "*) printf '"Version" : "%s"\\n' ${version}; [ ! -s $there/input/dead ] ;;
        *" lock "*) echo held; exec sleep 60 ;;
        *" member remove "*) sed -i "/^\${*: -1},/d" $there/input/members; echo "\${*: -1}" >>$there/removed ;;
      esac`,
    },
  });
  return { ...ended, removed: read("removed").split("\n").filter(Boolean) };
}

describe("the etcd preflight check of a join", () => {
  test("passes and removes no member if all voting members are reachable", () => {
    expect(preflight(["cp-1", "cp-2", "cp-3", "cp-4"], [])).toMatchObject({ status: 0, removed: [] });
  });

  test("removes a voting member that is unreachable and no longer listed", () => {
    const { status, stderr, removed } = preflight(["cp-1", "cp-3", "cp-4"], [b]);
    expect({ status, removed }, stderr).toEqual({ status: 0, removed: ["b2"] });
    expect(stderr).toMatch(/^removing .*unreachable.* cp-2 \(b2\) from etcd$/m);
  });

  test("keeps a reachable member that is no longer listed, because that node removes itself later", () => {
    expect(preflight(["cp-1", "cp-3", "cp-4"], [])).toMatchObject({ status: 0, removed: [] });
  });

  test("blocks the join and names the member when a listed etcd member is unreachable", () => {
    const { status, stderr, removed } = preflight(["cp-1", "cp-2", "cp-3", "cp-4"], [b]);
    expect({ status, removed }).toEqual({ status: 1, removed: [] });
    expect(stderr).toMatch(/^error: waited \d s for etcd .*new member.*unreachable: cp-2; recover .*remove .*\n$/);
  });

  test.each([
    ["3.6.9", 1],
    ["3.6.10", 1],
    ["3.6.11", 0],
    ["3.6.12", 0],
    ["3.7.0", 0],
    ["3.10.1", 0],
    ["3.5.21", 1],
    ["", 1],
  ])("with one of five members unreachable and etcd version '%s', exits with status %i", (version, status) => {
    const list = ["cp-1", "cp-2", "cp-3", "cp-4", "cp-5", "cp-6"];
    expect(preflight(list, [b], { of: five, version }).status).toBe(status);
  });

  test("blocks the join if the reachable members are not a quorum of the enlarged cluster", () => {
    expect(preflight(["cp-1", "cp-2", "cp-3", "cp-4"], [b], { version: "3.7.0" }).status).toBe(1);
    const list = ["cp-1", "cp-2", "cp-3", "cp-4", "cp-5", "cp-6"];
    expect(preflight(list, [b, c], { of: five, version: "3.7.0" }).status).toBe(1);
  });

  test("passes with two of five members unreachable if one is no longer listed, and removes that member", () => {
    const list = ["cp-1", "cp-3", "cp-4", "cp-5", "cp-6"];
    expect(preflight(list, [b, c], { of: five, version: "3.7.0" })).toMatchObject({ status: 0, removed: ["b2"] });
  });

  test("decides by the oldest etcd version among the members", () => {
    const two = { of: five, version: `3.6.12; printf '"Version" : "3.6.10"\\n'` };
    expect(preflight(["cp-1", "cp-2", "cp-3", "cp-4", "cp-5", "cp-6"], [b], two).status).toBe(1);
  });

  test("does not remove a listed member when the allowlist is very long", () => {
    const workers = Array.from({ length: 10_000 }, (_, i) => `worker-${i}`);
    const { status, removed } = preflight(["cp-1", "cp-2", "cp-3", "cp-4", ...workers], [b]);
    expect({ status, removed }).toEqual({ status: 1, removed: [] });
  });

  test("removes neither of two unreachable members if etcd would have no quorum afterwards", () => {
    const { status, stderr, removed } = preflight(["cp-1", "cp-4"], [b, c]);
    expect({ status, removed }).toEqual({ status: 1, removed: [] });
    expect(stderr).toMatch(/1 of the 2 remaining .*healthy, quorum needs 2/);
  });

  test("waits until the current update has added the joining node to the allowlist", () => {
    const { status, stderr } = preflight(["cp-1", "cp-3"], [b]);
    expect(status).toBe(1);
    expect(stderr).toMatch(/last seen: cp-4 is not in .*allowlist/);
    const later = preflight(["cp-1", "cp-3"], [b], {
      before: "echo x >>$there/asked; [ $(wc -l <$there/asked) -lt 3 ] || echo 'cp-4 10.0.0.14'",
      deadline: 20,
    });
    expect(later).toMatchObject({ status: 0, removed: ["b2"] });
  });

  test("ignores a learner, and a voting member that never started", () => {
    expect(preflight(["cp-1", "cp-2", "cp-3", "cp-4"], [], { of: [...members, unstarted] }).status).toBe(0);
    const voter = { ...unstarted, learner: false };
    expect(preflight(["cp-1", "cp-2", "cp-3", "cp-4"], [], { of: [a, b, voter] }).status).toBe(0);
  });
});

describe("lost voting members", () => {
  const [, b2, c3] = five;
  /** Returns the IDs of the members that etcd_lost_remove removes, given this allowlist. */
  const lost = (list: string[], dead: Member[], former = "cp-2\ncp-3") =>
    preflight(list, dead, { of: five, run: "etcd_lost_remove", former, deadline: 30 }).removed;

  test("are removed one at a time, and listed members are kept", () => {
    expect(lost(["cp-1", "cp-5", "cp-6"], [b2, c3])).toEqual([b2.id, c3.id]);
    expect(lost(["cp-1", "cp-2", "cp-5", "cp-6"], [b2, c3])).toEqual([c3.id]);
  });

  test("are kept if they were never on the allowlist, because the allowlist may be outdated", () => {
    expect(lost(["cp-1", "cp-5", "cp-6"], [b2, c3], "cp-2")).toEqual([b2.id]);
    expect(lost([], [b2, c3], "")).toEqual([]);
  });
});
