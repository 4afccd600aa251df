import { expect, test } from "vitest";
import { findProblems } from "../../../../../cli/lib/health/checks";
import { found, listed } from "../../../../support/healthy-cluster";

const lines = listed.filter(({ role }) => role !== "load-balancer").map(({ name, address }) => `${name} ${address}`);
const withAllowlist = (allowlist) => findProblems(found((c) => Object.assign(c.api, { allowlist })).facts);

test("reports an allowlist that differs from the stack in a name or an address", () => {
  expect(withAllowlist(lines)).toEqual([]);
  const fix = expect.stringContaining("repair --rerun nodes --yes");
  expect(withAllowlist(lines.map((line) => line.replace("cp-3", "cp-0")))).toMatchObject([
    { kind: "allowlist-outdated", found: expect.stringMatching(/lacks cp-3 .* still lists cp-0/), fix },
  ]);
  expect(withAllowlist(lines.map((line) => line.replace(".31", ".32")))).toMatchObject([{ fix }]);
});

/** Each letter is the content of a key. All keys have the same name. */
const revision = (keys: string, more = {}) => ({
  settings: "new",
  cas: ["new"],
  keys: [...keys].map((fingerprint) => ({ name: "key", fingerprint })),
  ...more,
});
const [rerun, replace] = ["repair --rerun settings cp-2 --yes", "replace it"];

test.each([
  ["nothing", revision("ba"), revision("ba"), undefined],
  ["nothing, but has no record of its settings", revision("a", { settings: undefined }), revision("a"), undefined],
  ["a change of settings", revision("a", { settings: "old" }), revision("a"), rerun],
  ["a new write key", revision("a"), revision("ba"), rerun],
  ["the removal of a key", revision("ba"), revision("b"), rerun],
  ["a whole key rotation", revision("a"), revision("b"), replace],
  ["the retirement of a CA", revision("a", { cas: ["new", "old"] }), revision("a"), replace],
])("a machine that has missed %s", (_, has, expected, fix) => {
  const { facts } = found((c) => {
    Object.assign(c, { revisions: { "cp-2": expected } });
    Object.assign(c.machines["cp-2"], { revision: has });
  });
  expect(findProblems(facts)).toMatchObject(
    fix ? [{ on: "cp-2", kind: "machine-outdated", fix: expect.stringContaining(fix) }] : [],
  );
});
