import { expect, test } from "vitest";
import { findFormerStack } from "../../../../components/remote/renames";

test.each([
  ["test", "prod", "prod", "test"],
  ["test-aws", "prod-aws", "prod", "test"],
  ["k8s-prod-old-eu", "k8s-prod-eu", "prod", "prod-old"],
  ["data-b", "data-a", "a", "b"],
  ["prod-blue", "prod-green", "prod", undefined],
  ["edge", "prod-aws", "prod", undefined],
  ["k8s--eu", "k8s-prod-eu", "prod", undefined],
  ["k8s-eu", "k8s-prod-eu", "prod", undefined],
  ["blue", "green", "prod", undefined],
])("the stored name %s and the name %s in the stack %s give the former stack %s", (stored, name, stack, former) => {
  expect(findFormerStack(stored, name, stack)).toBe(former);
});
