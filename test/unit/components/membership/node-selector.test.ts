import { expect, test } from "vitest";
import { matchesNode } from "../../../../components/membership/node-selector";

const node = { name: "w-1", labels: { zone: "a", disks: "4" } };
const need = (key, operator, ...values) => ({ key, operator, values });
const matches = (...nodeSelectorTerms) => matchesNode({ nodeSelectorTerms }, node);

test.each([
  [need("zone", "In", "b", "a"), true],
  [need("zone", "In", "b"), false],
  [need("zone", "NotIn", "a"), false],
  [need("rack", "NotIn", "a"), true],
  [need("zone", "Exists"), true],
  [need("rack", "Exists"), false],
  [need("zone", "DoesNotExist"), false],
  [need("rack", "DoesNotExist"), true],
  [need("disks", "Gt", "10"), false],
  [need("disks", "Lt", "10"), true],
])("%j is %s", (requirement, expected) => expect(matches({ matchExpressions: [requirement] })).toBe(expected));

test("a node must satisfy all requirements of any term that is not empty", () => {
  const [inZone, isOther] = [[need("zone", "In", "a")], [need("metadata.name", "In", "w-2")]];
  expect(matches({ matchExpressions: inZone, matchFields: isOther }, {})).toBe(false);
  expect(matches({ matchFields: isOther }, { matchExpressions: inZone })).toBe(true);
});
