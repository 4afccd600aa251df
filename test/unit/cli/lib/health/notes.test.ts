import { expect, test } from "vitest";
import { extensionNotes } from "../../../../../cli/lib/health/extensions";
import { report } from "../../../../../cli/lib/health/report";
import { found } from "../../../../support/healthy-cluster";

const reportOf = (change) => report(found(change).facts);
const webhook = (name) => ({ name, clientConfig: { service: { namespace: "a", name } } });
const apiService = (name, status) => ({ metadata: { name }, status: { conditions: [{ type: "Available", status }] } });
const objects = {
  "/apiservices": { items: [apiService("v1.apps", "True"), apiService("v1.metrics", "False")] },
  "/mutating": {
    items: [{ metadata: { name: "policy" }, webhooks: ["up", "unready", "gone", "external"].map(webhook) }],
  },
  "/services/external": { spec: { type: "ExternalName" } },
  "%3Dup": { items: [{ endpoints: [{ conditions: { ready: true } }] }] },
  "%3Dunready": { items: [{ endpoints: [{ conditions: { ready: false } }] }, { endpoints: null }] },
};
const get = (path) => Object.entries(objects).find(([part]) => path.includes(part))?.[1] ?? { items: [] };

test("only webhooks without a ready endpoint and unavailable APIServices are noted", async () => {
  const extensions = await extensionNotes(async (paths) => paths.map(get));
  expect(extensions.map((note) => /(\S+) is /.exec(note.found)[1])).toEqual(["unready", "gone", "v1.metrics"]);
  expect(reportOf(({ api }) => Object.assign(api, { extensions }))).toMatchObject({
    state: "whole",
    notes: extensions,
  });
});

test.each(["apiservices", "endpointslices"])("a failed read of %s is reported as such", async (kind) => {
  const notes = await extensionNotes(async (paths) =>
    paths.map((path) => (path.includes(kind) ? undefined : get(path))),
  );
  expect(notes).toMatchObject([{ kind: "not-checked" }]);
});

test("an etcd member that answers late is healthy", () => {
  const slow = reportOf(({ machines }) => Object.assign(machines["cp-1"], { etcdSeconds: 4 }));
  expect(slow).toMatchObject({ state: "whole", notes: [{ on: "cp-1", kind: "etcd-slow" }] });
});

test("members that have a leader, but whose health checks time out, have not lost quorum", () => {
  const { findings } = reportOf(({ machines }) => {
    for (const { etcd } of Object.values(machines)) Object.assign(etcd ?? {}, { healthy: false, overloaded: true });
  });
  expect(findings.map(({ kind }) => kind)).toEqual(Array(3).fill("etcd-member-slow"));
});
