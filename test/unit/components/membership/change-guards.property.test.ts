import fc from "fast-check";
import { expect, test } from "vitest";
import { KubeadmCluster } from "../../../../components";
import { checkMembers } from "../../../../components/membership/change-guards";
import { hostKey, otherHostKey, sshKey } from "../../../support/fixtures";
import { recordProgram } from "../../../support/pulumi/graph";

const seed = 39;
const paths = { controlPlanes: "controlPlanes", etcd: "etcd" };

/** Generates a list of 3, 5 or 7 machines. Names and instance IDs come from small sets, so that lists overlap. */
const list = fc
  .constantFrom(3, 5, 7)
  .chain((size) =>
    fc.tuple(
      fc.shuffledSubarray([1, 2, 3, 4, 5, 6, 7], { minLength: size, maxLength: size }),
      fc.array(fc.constantFrom("a", "a", "a", "a", "b"), { minLength: size, maxLength: size }),
    ),
  )
  .map(([numbers, disks]) => numbers.map((i, at) => ({ name: `cp-${i}`, instance: `cp-${i}-${disks[at]}` })));

const members = (controlPlanes) => ({ generation: "1", controlPlanes, etcd: [] });
const accepts = (before, after) => checkMembers(members(before), members(after), [], paths).problems.length === 0;
const has = (machines, { instance }) => machines.some((each) => each.instance === instance);

/** Applies the machine lists in order, and returns each accepted change as [before, after]. Skips refused changes. */
function acceptedEdits([first, ...lists]) {
  const edits = [];
  let before = first;
  for (const after of lists) {
    if (!accepts(before, after)) continue;
    edits.push([before, after]);
    before = after;
  }
  return edits;
}

test("accepted edits keep quorum, even if every outgoing machine stops at once", () => {
  let checked = 0;
  const property = fc.property(fc.array(list, { minLength: 2, maxLength: 12 }), (lists) => {
    for (const [before, after] of acceptedEdits(lists)) {
      const running = before.filter((machine) => has(after, machine));
      expect(2 * running.length).toBeGreaterThan(before.length);
      // An old machine is removed before its replacement joins, so an update may replace at most one machine.
      const replaced = before.filter((old) => !has(after, old) && after.some(({ name }) => name === old.name));
      expect(replaced.length).toBeLessThanOrEqual(1);
      checked++;
    }
  });
  fc.assert(property, { seed, numRuns: 500 });
  expect(checked).toBeGreaterThan(200);
});

/** Returns the lookup keys that each machine's delete command uses to check if the machine is still configured. */
async function listingKeys(machines, name: string, hostKey: string): Promise<Map<string, string[]>> {
  const controlPlanes = machines.map(({ name, instance }) => ({
    name,
    address: `192.0.2.${name.slice(3)}`,
    instanceId: instance,
    ssh: { privateKey: sshKey, hostKey },
  }));
  const args = { kubernetesVersion: "1.36.3", controlPlaneEndpoint: "api.example.com:6443", controlPlanes };
  const graph = await recordProgram(() => new KubeadmCluster(name, args), { config: {} });
  const leaves = graph.filter((each) => each.name.endsWith("-leave"));
  return new Map(
    leaves.map(({ clear }) => [clear.triggers[0], /input\/listed <<.*\n(\w+)\n(\w+)/.exec(clear.stdin).slice(1)]),
  );
}

test("only removed and replaced machines are reset, even if Pulumi deletes every removal resource", async () => {
  const edit = fc.tuple(list, list).filter(([before, after]) => accepts(before, after));
  const names = fc.constantFrom("prod", "renamed");
  const property = fc.asyncProperty(
    edit,
    names,
    fc.constantFrom(hostKey, otherHostKey),
    async ([before, after], name, pinned) => {
      const stored = await listingKeys(before, "prod", hostKey);
      const listed = [...(await listingKeys(after, name, pinned)).values()].flat();
      const reset = [...stored]
        .filter(([, keys]) => !keys.some((key) => listed.includes(key)))
        .map(([instance]) => instance);
      expect(reset.sort()).toEqual(
        before
          .filter((machine) => !has(after, machine))
          .map(({ instance }) => instance)
          .sort(),
      );
    },
  );
  await fc.assert(property, { seed, numRuns: 8 });
});
