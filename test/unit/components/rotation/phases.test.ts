import { expect, test } from "vitest";
import { buildRotationReport } from "../../../../cli/lib/stack/rotation";
import { edited, orderProblem, phaseOf, unedited } from "../../../../components/rotation/phases";

/** Applies edits such as "ab ba!", in which each letter is a key set and "!" marks an unfinished phase. */
function after(history: string) {
  let [edit, isFinished] = [unedited("a"), true];
  for (const word of history.split(" ")) {
    const sets = word.match(/\w/g);
    expect(orderProblem(edit, isFinished, sets)).toBeUndefined();
    [edit, isFinished] = [edited(edit, isFinished, sets), !word.endsWith("!")];
  }
  return { edit, isFinished };
}

test.each([
  ["ab", undefined],
  ["ab a", undefined],
  ["ab ba! ba ba", 1],
  ["ab ba b", 1],
  ["ab ba! ab", 2],
  ["ab ba b bc cb c", 2],
])("after %s, the signer has changed %s times", (history, changes) => {
  expect(after(history).edit.signerChanges).toBe(changes);
});

test("a record of 0.4 keeps its leaf keys until the signer changes again", () => {
  const { signerChanges, ...old } = after("ab ba").edit;
  const next = [edited(old, false, ["b", "a"]), edited(old, true, ["b"]), unedited("b", old), unedited("c", old)];
  expect(next.map((edit) => edit.signerChanges)).toEqual([undefined, undefined, undefined, 1]);
});

test.each([
  ["a", undefined, undefined, "a ab ac"],
  ["ab!", "trust", 1, "a ab"],
  ["ab", "trust", 1, "a ab ba"],
  ["ab a!", "cancel", 0, "a ab"],
  ["ab a", "cancel", undefined, "a ab ac"],
  ["ab ba!", "switch", 2, "ab ba"],
  ["ab ba! ab!", "switch-back", 1, "ab ba"],
  ["ab ba", "switch", 2, "b ab ba"],
  ["ab ba b!", "retire", 3, "b ba"],
  ["ab ba b! ba", "trust", 2, "b ab ba"],
  ["ab ba b", "retire", undefined, "b bc"],
  ["ab ba b bc cb", "switch", 2, "c bc cb"],
])("after %s, the step is %s, status shows phase %s, and only %s can follow", (history, step, phase, allowed) => {
  const { edit, isFinished } = after(history);
  expect(phaseOf(edit)).toBe(step);
  expect(buildRotationReport(edit, edit.serial - Number(!isFinished))?.phase).toBe(phase);
  const all = "a b c ab ac ba bc ca cb".split(" ");
  expect(all.filter((sets) => !orderProblem(edit, isFinished, [...sets])).join(" ")).toBe(allowed);
});
