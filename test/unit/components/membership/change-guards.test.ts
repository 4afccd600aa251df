import { describe, expect, test } from "vitest";
import * as changes from "../../../../components/membership/change-guards";
import type { Member } from "../../../../components/membership/members";
import { staticConfig } from "../../../support/fixtures";
import { only, problems } from "../../../support/problems";

const paths = { controlPlanes: "machines.controlPlanes", etcd: "machines.etcd" };
const checkMembers = (before, after, giveUp = []) => changes.checkMembers(before, after, giveUp, paths);
const checkVersion = (before, after) => changes.checkVersion(before, after, "cluster.kubernetesVersion");

/** Parses a list of machine names. `cp-1@7` is cp-1 at the address 10.0.0.7. */
const list = (names: string): Member[] =>
  names.split(" ").map((each) => {
    const [name, at = name.split("-")[1]] = each.split("@");
    return { name, address: `10.0.0.${at}` };
  });
const members = (controlPlanes: string | Member[], etcd?: string, generation = "1") => ({
  generation,
  controlPlanes: typeof controlPlanes === "string" ? list(controlPlanes) : controlPlanes,
  etcd: etcd ? list(etcd) : [],
});
const check = (before: string, after: string | Member[], giveUp?: string[]) =>
  checkMembers(members(before), members(after), giveUp);

const [three, five] = ["cp-1 cp-2 cp-3", "cp-1 cp-2 cp-3 cp-4 cp-5"];

describe("the membership guard allows", () => {
  test.each([
    ["an unchanged list", three, three],
    ["growing from three to five nodes", three, five],
    ["shrinking from five to three nodes", five, "cp-1 cp-3 cp-5"],
    ["a new name for the first node", three, "cp-4 cp-2 cp-3"],
    ["a new address for the first node", three, "cp-1@7 cp-2 cp-3"],
    ["growing from three to five nodes while one node is replaced", three, "cp-1@7 cp-2 cp-3 cp-4 cp-5"],
    ["growing from three to five nodes while one lost node is removed", three, "cp-2 cp-3 cp-4 cp-5 cp-6"],
    ["a different order", three, "cp-3 cp-1 cp-2"],
    ["one removal and one replacement among five nodes", five, "cp-1@7 cp-2 cp-3 cp-4 cp-6"],
  ])("%s", (_, before, after) => {
    expect(check(before, after)).toEqual({ problems: [], notes: [] });
  });

  test("any list for a new cluster or a new generation", () => {
    const other = members("cp-7 cp-8 cp-9");
    expect(checkMembers(undefined, other).problems).toEqual([]);
    expect(checkMembers(members(three, undefined, "0"), other).problems).toEqual([]);
  });

  test("unchanged names if the machine source assigns the addresses", () => {
    expect(check(three, [{ name: "cp-1" }, { name: "cp-2" }, { name: "cp-3" }]).problems).toEqual([]);
  });
});

describe("the membership guard refuses", () => {
  test.each([
    [
      "a new name and a new address among three nodes",
      three,
      "cp-1@7 cp-2 cp-4",
      /keeps 1 of the 3 .*\(cp-2\).*least 2/,
    ],
    ["two new addresses among three nodes", three, "cp-1@7 cp-2@8 cp-3", /keeps 1 of the 3 .*control-plane nodes/],
    ["replacing all three nodes", three, "cp-4 cp-5 cp-6", /keeps 0 of the 3 .*\(none\).*least 2/],
    ["shrinking from five to three nodes with one new node", five, "cp-1 cp-2 cp-6", /keeps 2 of the 5 .*least 3/],
    ["shrinking from seven to three nodes", `${five} cp-6 cp-7`, three, /keeps 3 of the 7 .*least 4/],
    [
      "two new addresses among five nodes",
      five,
      "cp-1@7 cp-2@8 cp-3 cp-4 cp-5",
      /replaces 2 of the 5 .*\(cp-1, cp-2\).*allowed: 1 /,
    ],
  ])("%s", (_, before, after, message) => {
    const { problems } = check(before, after);
    expect(problems).toEqual([{ path: "machines.controlPlanes", message: expect.stringMatching(message) }]);
    expect(problems[0].message).toContain(`before: ${before.replaceAll(" ", ", ")}; after: cp-`);
    expect(problems[0].message).toMatch(/one machine .*'pulumi up'/);
  });

  test("replacing two of three external etcd members", () => {
    const { problems } = checkMembers(members(three, "etcd-1 etcd-2 etcd-3"), members(three, "etcd-1 etcd-4 etcd-5"));
    expect(problems).toEqual([
      { path: "machines.etcd", message: expect.stringMatching(/keeps 1 of the 3 .*etcd members/) },
    ]);
  });

  test("two new names among three nodes if the machine source assigns the addresses", () => {
    expect(check(three, [{ name: "cp-1" }, { name: "cp-4" }, { name: "cp-5" }]).problems).toHaveLength(1);
  });
});

describe("giveUp", () => {
  const lost = ["cp-1 10.0.0.1", "cp-3 10.0.0.3"];

  test("is suggested in the error, with each entry that is still missing", () => {
    expect(check(three, "cp-4 cp-2 cp-5").problems[0].message).toMatch(/giveUp: "cp-1 10.0.0.1", "cp-3 10.0.0.3"$/);
    expect(check(three, "cp-4 cp-2 cp-5", lost.slice(1)).problems[0].message).toMatch(/giveUp: "cp-1 10.0.0.1"$/);
  });

  test("allows the change, with a warning, if it names every machine that is removed or replaced", () => {
    expect(check(three, "cp-4 cp-2 cp-5", lost)).toEqual({
      problems: [],
      notes: [expect.stringMatching(/^giveUp overrides .*keeps 1 of the 3 .*still checks etcd quorum/)],
    });
    expect(check(five, "cp-1@7 cp-2 cp-3@8 cp-4 cp-5", lost).problems).toEqual([]);
  });

  test("does not apply to new machines that reuse the names of the lost machines", () => {
    const { problems, notes } = check("cp-1@7 cp-2 cp-3@8", "cp-1@9 cp-2 cp-3@6", lost);
    expect(problems).toHaveLength(1);
    expect(notes).toEqual(lost.map((entry) => expect.stringContaining(`giveUp: "${entry}" has no effect`)));
  });

  test("warns about an entry for a machine that stays", () => {
    expect(check(three, "cp-4 cp-2 cp-3", lost)).toEqual({
      problems: [],
      notes: [expect.stringContaining("cp-3 10.0.0.3")],
    });
  });

  test("requires a name and an address in each entry", () => {
    expect(problems({ ...staticConfig, giveUp: lost })).toEqual([]);
    expect(only({ ...staticConfig, giveUp: ["cp-1"] })).toMatch(
      /^giveUp\[0\]: "cp-1" .*name and address.*"cp-2 10\.0\.0\.12"/,
    );
  });
});

test("the API endpoint cannot change, but a different notation of the same endpoint is allowed", () => {
  const path = "cluster.loadBalancer.virtualAddress";
  const problemsOf = (address: string, present = "[2001:db8::10]:6443") =>
    changes.checkEndpoint({ address: present }, { address }, path).problems;
  expect([problemsOf("[2001:DB8:0::10]:6443"), problemsOf("API.example.com:6443", "api.example.com:6443")]).toEqual([
    [],
    [],
  ]);
  for (const other of ["[2001:db8::20]:6443", "[2001:db8::10]:443"])
    expect(problemsOf(other)).toEqual([
      { path, message: expect.stringContaining(`to "${other}", but it cannot change`) },
    ]);
});

test("a machine with the same instance ID is the same machine at a new public address", () => {
  const at = (subnet: number) =>
    [1, 2, 3].map((i) => ({ name: `cp-${i}`, address: `10.0.${subnet}.${i}`, instance: `i-${i}` }));
  expect(checkMembers(members(at(0)), members(at(1))).problems).toEqual([]);
});

describe("the Kubernetes version guard", () => {
  test.each([
    ["1.36.3", "1.36.3"],
    ["1.36.3", "1.36.5"],
    ["1.36.3", "1.37.0"],
  ])("allows %s to be followed by %s", (before, after) => {
    expect(checkVersion(before, after)).toEqual({ problems: [], notes: [] });
  });

  test("refuses to skip a minor version", () => {
    expect(checkVersion("1.36.3", "1.38.1").problems).toEqual([
      {
        path: "cluster.kubernetesVersion",
        message: expect.stringMatching(/"1\.38\.1" skips a minor version.* 1\.36\.3.* 1\.37\.x/),
      },
    ]);
  });

  test.each([
    ["1.37.2", "1.36.5"],
    ["1.36.5", "1.36.3"],
  ])("only warns about a downgrade from %s to %s, because the nodes decide whether it is safe", (before, after) => {
    const { problems, notes } = checkVersion(before, after);
    expect(problems).toEqual([]);
    expect(notes).toEqual([expect.stringContaining(`${after} is older than ${before}`)]);
  });
});

// Only this test checks the exact wording of the error messages.
test("the change guards' messages match the snapshot", () => {
  const secret = (names: string) => members(list(names).map((member) => ({ ...member, secretAddress: true })));
  const endpoint = (secret: boolean) =>
    changes.checkEndpoint({ address: "10.0.0.10:6443", secret }, { address: "10.0.0.20:6443" }, "cluster.endpoint");
  const results = {
    "no majority stays": check(three, "cp-4 cp-2 cp-5"),
    "no majority stays, secret addresses": checkMembers(secret(three), secret("cp-4 cp-2 cp-5")),
    "no etcd majority stays": checkMembers(members(three, "e-1 e-2 e-3"), members(three, "e-1 e-4 e-5")),
    "two replacements": check(five, "cp-1@7 cp-2@8 cp-3 cp-4 cp-5"),
    "giveUp applies": check(three, "cp-4 cp-2 cp-5", ["cp-1 10.0.0.1", "cp-3 10.0.0.3"]),
    "giveUp has no effect": check(three, three, ["cp-1 10.0.0.1"]),
    "skipped minor version": checkVersion("1.36.3", "1.38.1"),
    downgrade: checkVersion("1.37.2", "1.36.5"),
    "changed endpoint": endpoint(false),
    "changed secret endpoint": endpoint(true),
    "new nodes during an upgrade": changes.checkNewNodes(list(three), list(five), "1.36.3", paths.controlPlanes),
  };
  const sections = Object.entries(results).map(([name, { problems, notes }]) => {
    const errors = problems.map(({ path, message }) => `error: ${path}: ${message}`);
    return [`# ${name}`, ...errors, ...notes.map((note) => `warning: ${note}`)].join("\n");
  });
  expect(sections.join("\n\n")).toMatchSnapshot();
});
