import { expect, test } from "vitest";
import { runStep } from "../../../support/shell/run-step";

/** What becomes of a Node with that provider ID, which is to have another one, by what the cluster says of it. */
function forget(id: string, told = "|True") {
  const kubectl = `words=\${*:4}
case $words in
  "get node general-1 "*providerID*) printf '${id}' ;;
  "get node general-1 "*) printf '${told}' ;;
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
  ["there is none", "", "|True"],
  ["it is its own", "aws:///a/i-2", "|True"],
])("a worker joins where %s", (_, id, told) => {
  expect(forget(id, told)).toMatchObject({ status: 0, did: "" });
});

test.each([
  ["has left", "true|True"],
  ["does not answer", "|Unknown"],
])("the Node of a former machine that %s goes before another one joins", (_, told) => {
  expect(forget("aws:///a/i-1", told)).toMatchObject({
    status: 0,
    did: "delete node general-1 --ignore-not-found --timeout=30s\n",
  });
});

test("that of one that lives on stays, and nobody joins", () => {
  const { status, stderr, did } = forget("aws:///a/i-1");
  expect({ status, did }).toEqual({ status: 1, did: "" });
  expect(stderr).toContain("the former general-1, aws:///a/i-1, to have left");
});
