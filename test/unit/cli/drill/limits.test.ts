import { expect, test } from "vitest";
import { adjustLimits, chosen } from "../../../../cli/drill/faults";

test("only a Network Load Balancer adds the time of its health checks to the limits", () => {
  const limits = (cluster) =>
    chosen("killed,leader-killed").map((fault) => adjustLimits(fault, cluster).promise?.write);
  expect(limits({})).toEqual([undefined, 2.5]);
  expect(limits({ networkLoadBalancer: true })).toEqual([11.5, 12.5]);
});
