import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

/**
 * Runs forget.sh for a machine with the provider ID aws:///a/i-2. `id` is the provider ID of the existing Node, and
 * `state` is its leaving annotation and its Ready status, separated by "|".
 */
function forget(id: string, state = "|True") {
  const kubectl = `words=\${*:4}
case $words in
  "get node general-1 "*providerID*) printf '${id}' ;;
  "get node general-1 "*) printf '${state}' ;;
  *) echo "$words" >>$there/did ;;
esac`;
  const input = { "provider-id": "aws:///a/i-2\n" };
  const { status, stderr, read } = runStep("workers/forget.sh", {
    args: ["general-1"],
    input,
    programs: { kubectl },
    deadline: 2,
  });
  return { status, stderr, did: read("did") };
}

test.each([
  ["no Node has its name", "", "|True"],
  ["the Node has its provider ID", "aws:///a/i-2", "|True"],
])("no Node is deleted before a worker joins if %s", (_, id, state) => {
  expect(forget(id, state)).toMatchObject({ status: 0, did: "" });
});

test.each([
  ["is marked as leaving", "true|True"],
  ["is unreachable", "|Unknown"],
])("the Node of a replaced machine that %s is deleted before the new machine joins", (_, state) => {
  expect(forget("aws:///a/i-1", state)).toMatchObject({
    status: 0,
    did: "delete node general-1 --ignore-not-found --timeout=30s\n",
  });
});

test("the Node of a replaced machine that is still Ready is kept, and the step fails", () => {
  const { status, stderr, did } = forget("aws:///a/i-1");
  expect({ status, did }).toEqual({ status: 1, did: "" });
  expect(stderr).toMatch(/old machine of general-1 \(aws:\/\/\/a\/i-1\) to leave/);
});
