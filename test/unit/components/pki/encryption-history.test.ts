import { expect, test } from "vitest";
import {
  applyKeyEdit,
  applyKeyProgress,
  type KeyHistory,
  reuseProblems,
  startHistory,
  writerProblem,
} from "../../../../components/pki/encryption-history";

const wanted = (keys: string, imported = {}) => ({ keys: keys.split(" "), imported });
const generated = { a: "aa", b: "bb" };

/** Each update is a list of keys. It ends with "!" if it stops in the rollout, and with "?" if it stops before that. */
function after(...updates: string[]): KeyHistory {
  return updates.reduce(
    (last, update) => {
      const progress = { isLoaded: !update.endsWith("?"), isFinished: !/[!?]$/.test(update), generated };
      return applyKeyProgress(applyKeyEdit(last, wanted(update.replace(/[!?]$/, ""))), progress);
    },
    startHistory(wanted(updates[0])),
  );
}

test.each([
  [["a"], "b", "[b, a]"],
  [["a"], "b c a", "[b, a]"],
  [["a", "b a!"], "a", "[a, b]"],
  [["a", "b a!"], "b", "[b, a]"],
  [["a", "b a!"], "c b a", "[b, a]"],
  [["a", "b a!", "a b?"], "a", "[a, b]"],
  [["a", "b a"], "a", "[a, b]"],
  [["a", "identity a!"], "a", "[a, identity]"],
  [["identity", "a identity!"], "a", "[a, identity]"],
])("after %j, [%s] is refused, and the suggested %s is accepted", (updates, keys, fix) => {
  const history = after(...updates);
  expect(writerProblem(history, keys.split(" "))).toContain(`'pulumi up' with ${fix}`);
  expect(writerProblem(history, fix.slice(1, -1).split(", "))).toBeUndefined();
});

test.each([
  [["a", "b a"], "b"],
  [["a", "b a!", "a b"], "a"],
  [["identity", "a identity?"], "identity"],
])("after %j, [%s] is accepted", (updates, keys) => {
  expect(writerProblem(after(...updates), keys.split(" "))).toBeUndefined();
});

test("a removed name returns only with the same key", () => {
  const history = after("a", "b a", "b");
  const problems = (imported: object, stored = {}) => reuseProblems(history, wanted("b a", imported), stored);
  expect(problems({})).toHaveLength(1);
  expect(problems({ a: "other" })).toHaveLength(1);
  expect(problems({ a: "aa" })).toEqual([]);
  expect(problems({}, generated), "the update that removed the key stopped before the deletion").toEqual([]);
  expect(reuseProblems(applyKeyEdit(history, wanted("b a", { a: "aa" })), wanted("b a"), {})).toHaveLength(1);
});

test("identity, and a name whose key the API servers have not loaded, can be used again", () => {
  expect(reuseProblems(after("a", "b a?", "a"), wanted("b a"), {})).toEqual([]);
  expect(reuseProblems(after("identity", "a identity", "a"), wanted("identity a"), {})).toEqual([]);
});
