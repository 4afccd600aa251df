import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type Known, recordUrns } from "../../../support/pulumi/urns";

/**
 * Holds one file per stack, which lists the URNs from version 0.1 that are unsafe to delete. Commands without a delete
 * command are not listed.
 */
const oldUrnsDirectory = join(__dirname, "../../../fixtures/urns-0.1");

/** Settings that the version 0.1 stacks had and that the current files in stacks/ lack. */
// biome-ignore lint/suspicious/noExplicitAny: the raw stack configuration is untyped
const changes: Record<string, (config: any) => object> = {
  lab: ({ machines, cluster }) => ({
    machines: {
      ...machines,
      loadBalancers: [
        { name: "lb-1", address: "10.89.40.8" },
        { name: "lb-2", address: "10.89.40.9" },
      ],
      workerPools: [{ name: "general", machines: [{ name: "worker-1", address: "10.89.40.21" }] }],
    },
    cluster: { ...cluster, loadBalancer: { virtualAddress: "10.89.40.10" } },
  }),
};

const stackOf = (file: string) => file.replace(/^Pulumi\.|(\.example)?\.yaml$/g, "");
/** The stacks that existed in version 0.1. Newer stacks have no URN file. */
const stacks = readdirSync(join(__dirname, "../../../../stacks")).filter((file) =>
  existsSync(join(oldUrnsDirectory, `${stackOf(file)}.txt`)),
);

test("every version 0.1 stack still has a file in stacks/", () =>
  expect(stacks).toHaveLength(readdirSync(oldUrnsDirectory).length));

test.each(stacks)("%s: every version 0.1 resource is kept under its URN or an alias", async (file) => {
  const stack = stackOf(file);
  const resources = await recordUrns(file, changes[stack] ?? ((config) => config));
  const byUrn = new Map<string, Known[]>();
  for (const each of resources)
    for (const urn of new Set([each.urn, ...each.aliases])) byUrn.set(urn, [...(byUrn.get(urn) ?? []), each]);
  const former = readFileSync(join(oldUrnsDirectory, `${stack}.txt`), "utf8")
    .trim()
    .split("\n");
  const now = former.map((urn) => [urn, byUrn.get(urn)?.map((each) => typeOf(each.urn))]);
  // Each old URN must map to exactly one resource of the same type, because a provider cannot read the state of a
  // different resource type.
  expect(now).toEqual(former.map((urn) => [urn, [typeOf(urn)]]));
  for (const each of former.filter((urn) => urn.endsWith("-workers-settle")).flatMap((urn) => byUrn.get(urn) ?? []))
    expect([each.deletes, each.triggers], "deleting or replacing this step would remove all workers").toEqual([
      false,
      false,
    ]);
});

const typeOf = (urn: string) => urn.split("::")[0].split("$").pop();
