import { lstatSync, mkdtempSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { createClient } from "../../../../cli/lib/kubeconfig/client";
import { newCredential } from "../../../../cli/lib/kubeconfig/credential";
import { merging, replacing, writePrivate } from "../../../../cli/lib/kubeconfig/file";
import { revokedWarnings } from "../../../../cli/restore/revoked";
import { kubeconfig, withNodeServers } from "../../../../components/kubeadm/kubeconfig";
import { runCli } from "../../../support/cli";

const own = (more = {}) =>
  kubeconfig({ clusterName: "prod", endpoint: "a.invalid:6443", caCertificate: "ca", user: "ci", token: "1", ...more });
const other = own({ endpoint: "b.invalid:6443", user: "ops" });

function fileWith(text) {
  const file = join(mkdtempSync(join(tmpdir(), "access-")), "config");
  writeFileSync(file, text);
  return file;
}

test.each([
  ["issue system:admin --role view", '"system:admin" is reserved'],
  ["issue ../a --role view", '"../a" is invalid'],
  ["issue a/O=b --role view", "is invalid"],
  [`issue ${"a".repeat(41)} --role view`, "up to 40"],
  ["issue a", "--role is missing"],
  ['issue a --role a"', "--role"],
  ["issue a --role view --namespace=", '--namespace ""'],
  ["issue a --role view --ttl 721h", '--ttl "721h"'],
  ["issue a --role view --ttl 1d", '--ttl "1d"'],
  ["--role view", "--role does not apply"],
  ["revoke", "missing required argument 'NAME'"],
])("refuses %s", async (line, message) => {
  await expect(runCli("kubeconfig", ...line.split(" "))).rejects.toThrow(message);
});

test.each([`# mine\n${other}`, JSON.stringify(parse(other))])(
  "a merge keeps other entries, and updates its own (%#)",
  (text) => {
    const first = merging(fileWith(text), own(), "ci@prod");
    const second = merging(fileWith(first), own({ token: "2" }), "ci@prod");
    expect(second[0]).toBe(text[0]);
    const merged = parse(second);
    const added = ["clusters", "users", "contexts"].map((list) => merged[list].pop());
    expect(merged).toEqual(parse(text));
    expect(added).toMatchObject([{ name: "ci@prod" }, { user: { token: "2" } }, { context: { cluster: "ci@prod" } }]);
  },
);

test.each(["", "kind: Config\nclusters: null\nusers: []\ncurrent-context: ''\n"])(
  "a merge into %j selects the context",
  (text) => {
    expect(createClient(merging(fileWith(text), own(), "ci@prod")).server).toBe("https://a.invalid:6443");
  },
);

test.each(["notes", "a: b", "a: [", own({ endpoint: "b.invalid:6443" })])("neither mode overwrites %j", (text) => {
  const file = fileWith(text);
  expect(() => merging(file, own(), "ci@prod")).toThrow(file);
  expect(() => replacing(file, own())).toThrow(file);
});

test("a kubeconfig with an old CA is replaced through its link, and becomes private", () => {
  const file = fileWith(own({ caCertificate: "old" }));
  const link = `${file}.link`;
  symlinkSync(file, link);
  writePrivate(link, replacing(link, own()));
  expect([lstatSync(link).isSymbolicLink(), statSync(file).mode & 0o777, readFileSync(file, "utf8")]).toEqual([
    true,
    0o600,
    own(),
  ]);
});

test("a restore names unexpired kubeconfigs, and all of them only if no etcd member responds", () => {
  const [revoked, kept, expired] = [60, 60, -60].map((seconds) => newCredential("ci", seconds));
  const lines = (...all) => all.map(({ binding }) => `binding ${binding}\n`).join("");
  const down = `unknown\n${lines(revoked, kept, expired)}`;
  expect(revokedWarnings([down, lines(revoked, expired)])).toEqual([
    expect.stringContaining(`revoke ${revoked.user}'`),
  ]);
  expect(revokedWarnings([down, down])).toHaveLength(2);
});

test.each(["# mine\n", "# mine\nkind: Config\nclusters: []\n---\n"])(
  "the merge accepts %j, as kubectl does",
  (text) => {
    const merged = merging(fileWith(text), own(), "ci@prod");
    expect(merged).toContain("# mine");
    expect(createClient(merged).server).toBe("https://a.invalid:6443");
  },
);

test.each([
  ["kind: Config\nkind: Config\n", /line 2.*appears twice/],
  ["kind: Config\n---\nkind: Config\n", /line 2.*second YAML document/],
])("the merge says why it refuses %j", (text, reason) =>
  expect(() => merging(fileWith(text), own(), "ci@prod")).toThrow(reason),
);

const perNode = (...hosts: number[]) =>
  withNodeServers(
    own(),
    hosts.map((host) => ({ name: `cp-${host}`, host: `192.0.2.${host}` })),
  );

test("a merge has a context for each control-plane node, and drops that of a removed node", () => {
  const first = merging(fileWith(other), perNode(1, 2, 3), "ci@prod");
  const selected = first.replace(/^current-context: .*/m, "current-context: ci@prod/cp-1");
  expect(createClient(selected)).toMatchObject({ server: "https://192.0.2.1:6443", tls: { servername: "kubernetes" } });
  const second = merging(fileWith(selected), perNode(4, 2, 3), "ci@prod");
  const own = ["ci@prod", "ci@prod/cp-2", "ci@prod/cp-3", "ci@prod/cp-4"];
  expect(parse(second).contexts.map(({ name }) => name)).toEqual(["ops@prod", ...own]);
  expect(parse(second).clusters.map(({ name }) => name)).toEqual(["prod", ...own]);
  expect(createClient(second).server).toBe("https://192.0.2.4:6443");
});

test("a kubeconfig of control-plane nodes is replaced only while one of them remains", () => {
  expect(replacing(fileWith(perNode(1, 2, 3)), perNode(4, 5, 3))).toBe(perNode(4, 5, 3));
  expect(() => replacing(fileWith(perNode(1, 2, 3)), perNode(4, 5, 6))).toThrow("only this server");
  const merged = fileWith(merging(fileWith(""), perNode(1, 2, 3), "ci@prod"));
  expect(() => merging(merged, perNode(4, 5, 6), "ci@prod")).toThrow("already has");
});
