import { expect, test } from "vitest";
import { manifestProblem, objectsIn } from "../../../../components/addons/manifest";
import { readable, unreadable } from "../../../support/manifests";

test.each(readable)("reads %s", (_, text, names) => {
  expect(manifestProblem(text)).toBeUndefined();
  expect(objectsIn(text).map(({ metadata }) => metadata.name)).toEqual(names.split(" "));
});

test.each(unreadable)("refuses %s", (_, text, message) => {
  expect(manifestProblem(text)).toMatch(message);
});

test.each(["pin: *hunter2", 'pin: "hunter2', "pin: hunter2: x", "pin: !hunter2!x y", "hunter2"])(
  "the error for %j quotes no value",
  (text) => {
    expect(manifestProblem(text)).toMatch(/^, line 1: /);
    expect(manifestProblem(text)).not.toContain("hunter2");
  },
);
