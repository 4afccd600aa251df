import { expect, test } from "vitest";
import { inspectPolicies } from "../../../../../cli/lib/health/network-policy";
import { report } from "../../../../../cli/lib/health/report";
import { found, kill } from "../../../../support/healthy-cluster";

const nodes = ["cp-1", "cp-2", "cp-3"].map((name) => ({ name }));
const inspect = (flannel, ...items) => inspectPolicies(async () => [{ items }], { flannel, nodes });
const pod = (nodeName, status) => ({
  metadata: {},
  spec: { nodeName },
  status: { conditions: [{ type: "Ready", status }] },
});

test("a policy that flannel ignores is a note, and the cluster stays healthy", async () => {
  const policies = await inspect({ networkPolicy: false }, { metadata: { namespace: "shop", name: "db" } });
  const { state, notes } = report(found(({ api }) => Object.assign(api, { policies })).facts);
  expect(state).toBe("whole");
  expect(notes).toMatchObject([{ kind: "policy-not-enforced", found: expect.stringContaining("shop/db") }]);
  expect(await inspect({ networkPolicy: false })).toEqual({});
});

test("a node whose kube-router is unready or missing is a finding, unless the machine is down", async () => {
  const policies = await inspect({ networkPolicy: true, readyEngines: 1 }, pod("cp-1", "True"), pod("cp-2", "False"));
  const named = (...down) => {
    const { facts } = found((cluster) => {
      Object.assign(cluster.api, { policies });
      for (const name of down) kill(cluster, name);
    });
    return report(facts).findings.flatMap(({ kind, on }) => (kind === "policy-engine-down" ? on : []));
  };
  expect(named()).toEqual(["cp-2", "cp-3"]);
  expect(named("cp-3")).toEqual(["cp-2"]);
});

test.each([
  ["a different CNI", undefined],
  ["kube-router on every node", { networkPolicy: true, readyEngines: 3 }],
])("nothing is requested with %s", async (_, flannel) => {
  expect(await inspectPolicies(() => expect.unreachable(), { flannel, nodes })).toEqual({});
});

test("a rejected request blames no node", async () => {
  const flannel = { networkPolicy: true, readyEngines: 0 };
  expect(await inspectPolicies(async () => [undefined], { flannel, nodes })).toEqual({});
});
