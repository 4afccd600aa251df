import { expect, test } from "vitest";
import { markRemoved } from "../../../../../cli/lib/health/removed-machines";
import { found } from "../../../../support/healthy-cluster";

const findings = (record: string) =>
  found(({ api }) => {
    api.nodes[0] = markRemoved({ ...api.nodes[0], address: "10.0.0.9" }, record);
  }).findings;

test("names a replaced machine that uses the Node of its replacement", () => {
  expect(findings("cp-1 192.0.2.9 10.0.0.9\n")).toEqual([expect.stringMatching(/^cp-1: .*10\.0\.0\.9/)]);
});

test("accepts a Node that has only the name or the address of a removed machine", () => {
  expect(findings("cp-1 10.0.0.90\ncp-9 10.0.0.9\n")).toEqual([]);
});
