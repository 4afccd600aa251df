import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { readPreview } from "../../../../cli/lib/preview/preview";
import { buildPlan } from "../../../../cli/plan/build-plan";
import { digestOf } from "../../../support/pulumi/previews";
import { type PlannedCreation, recordCreation } from "../../../support/pulumi/urns";

// These tests build Pulumi previews from the stack program's real resources and dependencies. fast-check generates the
// operation and the triggers of each resource.

/** What an update does to one etcd member. */
const fates = ["absent", "stays", "added", "removed", "replaced", "forced", "secret", "updated", "changed"] as const;
type Fate = (typeof fates)[number];

const isListedBefore = (fate: Fate) => fate !== "absent" && fate !== "added";
const isListedAfter = (fate: Fate) => fate !== "absent" && fate !== "removed";

/** Generates an update for up to seven etcd members. About a third are absent, and at least one member remains. */
const edits = fc
  .array(fc.oneof({ arbitrary: fc.constantFrom(...fates), weight: 2 }, fc.constant<Fate>("absent")), {
    minLength: 7,
    maxLength: 7,
  })
  .filter((all) => all.some(isListedAfter));

/** Returns the Pulumi operation on one resource of an etcd member, and that resource's old and new triggers. */
function operationOf(fate: Fate, name: string, creation: boolean): [op: string, before?: unknown[], after?: unknown[]] {
  const rollout = name.includes("-rollout-");
  const triggers = (machine: string, file = "old") => (rollout ? ["args", machine, { file }] : [machine]);
  if (creation || fate === "added") return ["create", undefined, triggers("a")];
  if (fate === "removed") return ["delete", triggers("a")];
  if (fate === "replaced") return ["replace", triggers("a"), triggers("b")];
  if (fate === "forced") return ["replace", triggers("a"), triggers("a")];
  if (fate === "secret") return ["replace", triggers("a"), triggers("[secret]")];
  if (fate === "changed" && rollout) return ["replace", triggers("a"), triggers("a", "new")];
  return [fate === "updated" ? "update" : "same", triggers("a"), triggers("a")];
}

function previewFor(resources: PlannedCreation[], prefix: string, edit: Fate[]): string {
  const creation = !edit.some(isListedBefore);
  const listChanges = edit.includes("added") || edit.includes("removed");
  const steps = resources.flatMap(({ urn, newState }) => {
    const name = urn.split("::")[3];
    const number = new RegExp(`-${prefix}-(\\d)(-|$)`).exec(name)?.[1];
    const shared = listChanges && /-(depart|prune|settle)$/.test(name) ? "replaced" : "stays";
    const fate = number === undefined ? shared : edit[Number(number) - 1];
    if (fate === "absent") return [];
    const isCommand = urn.includes("$command:");
    // A Command under LabMachines creates the machine (a container). All other Commands run scripts on machines.
    const isStep = isCommand && !urn.includes(":LabMachines$");
    const affected = isStep || fate === "added" || fate === "removed";
    const [op, before, after] = operationOf(affected ? fate : "stays", name, creation);
    const state = (triggers?: unknown[]) => triggers && (isCommand ? { ...newState, inputs: { triggers } } : newState);
    const detailedDiff = fate === "secret" ? { [`triggers[${name.includes("-rollout-") ? 1 : 0}]`]: {} } : undefined;
    return [{ op, urn, oldState: state(before), newState: state(after), detailedDiff }];
  });
  return digestOf(steps);
}

describe.each([
  ["stacked etcd", "Pulumi.lab.yaml", "controlPlanes", "cp"],
  ["external etcd", "Pulumi.lab-external-etcd.yaml", "etcd", "etcd"],
])("with %s", (_title, file, list, prefix) => {
  let resources: PlannedCreation[];
  beforeAll(async () => {
    resources = await recordCreation(file, (config) => {
      const copy = structuredClone(config) as { machines: Record<string, { name: string; address: string }[]> };
      const members = copy.machines[list];
      for (const i of [4, 5, 6, 7])
        members.push({ name: `${prefix}-${i}`, address: members[0].address.replace(/\d+$/, `10${i}`) });
      return copy;
    });
  });

  test("the etcd figures of a plan are never negative and end at the configured number of members", () => {
    fc.assert(
      fc.property(edits, (edit) => {
        const events = buildPlan(readPreview(previewFor(resources, prefix, edit))).clusters.flatMap(
          ({ events }) => events,
        );
        if (events.length === 0)
          return void expect(edit.every((fate) => ["absent", "stays"].includes(fate))).toBe(true);
        const figures = events.flatMap(({ etcd }) => etcd ?? []);
        expect(figures).toHaveLength(events.length);
        expect(Math.min(...figures.flatMap((each) => Object.values(each).flat()))).toBeGreaterThanOrEqual(0);
        const voters = figures.flatMap((each) => each.voters);
        expect(voters[0]).toBe(edit.filter(isListedBefore).length);
        expect(voters[voters.length - 1]).toBe(edit.filter(isListedAfter).length);
        // Only a machine that is added or replaced joins, and only a machine that is removed or replaced leaves.
        const named = (actions: RegExp) =>
          events.flatMap(({ action, machines }) => (actions.test(action) ? machines : [])).filter(isMember);
        const withFate = (...some: Fate[]) =>
          edit.flatMap((fate, i) => (some.includes(fate) ? [`${prefix}-${i + 1}`] : []));
        expect(named(/^join/).sort()).toEqual(withFate("added", "replaced"));
        expect(named(/^(leave|remove-members)/).sort()).toEqual(withFate("removed", "replaced"));
      }),
      { seed: 39, numRuns: 80 },
    );
  });

  const isMember = (machine: string) => machine.startsWith(`${prefix}-`);
});
