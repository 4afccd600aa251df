import { expect, test } from "vitest";
import type { Facts } from "../../../../../cli/lib/health/facts";
import { found, type Whole } from "../../../../support/healthy-cluster";

const [first, second, foreign] = ["02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:99"];

/** Gives the cluster two load balancers. `holders` has the MAC addresses that answer for the virtual IP. */
function share(cluster: Whole, holders: string[]): void {
  cluster.listed = [...cluster.listed, { name: "lb-2", role: "load-balancer", address: "10.0.0.6" }];
  cluster.machines["lb-2"] = structuredClone(cluster.machines["lb-1"]);
  for (const [name, mac] of Object.entries({ "lb-1": first, "lb-2": second }))
    cluster.machines[name].virtualAddress = {
      address: "10.0.0.10",
      here: holders.includes(mac),
      ownMacs: ["00:00:00:00:00:00", mac],
      holderMacs: holders.filter((each) => each !== mac),
    };
}

test("a listed holder of the virtual IP is healthy", () => {
  expect(found((c) => share(c, [first])).findings).toEqual([]);
});

test.each([
  ["alone", [foreign]],
  ["in addition to a listed holder", [first, foreign]],
])("reports a machine outside the stack that holds the virtual IP %s", (_, holders) => {
  expect(found((c) => share(c, holders))).toMatchObject({
    state: "degraded",
    findings: [expect.stringContaining(foreign)],
  });
});

test("a holder that cannot be inspected is not reported as foreign", () => {
  const { findings } = found((c) => {
    share(c, [second]);
    (c as Facts).machines["lb-2"] = { unreachable: "Connection refused" };
  });
  expect(findings).toEqual([expect.stringMatching(/^lb-2: /)]);
});

test("reports a listed load balancer that has recorded its removal", () => {
  const { findings } = found((c) => {
    share(c, [first]);
    Object.assign(c.machines["lb-2"].virtualAddress ?? {}, { removed: true });
  });
  expect(findings).toEqual([expect.stringMatching(/^lb-2: .*removed/)]);
});
