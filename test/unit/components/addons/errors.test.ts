import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/** Applies a manifest with a Secret while kubectl prints `error`. Returns the output and the number of attempts. */
function submitted(error, { starting = false } = {}) {
  const kubectl = `case $* in
    *" apply "*) echo >>$there/attempts; cat $there/input/error >&2; exit 1 ;;
    *" rollout "*) echo ${starting ? "Waiting" : "done"} ;;
  esac`;
  const input = {
    error,
    secret: "",
    file: "{}",
    "file.index": "",
    listed: "a",
    records: "a Deployment.apps operator a\n",
  };
  const { status, stderr, read } = shell('DEADLINE=16; submit_objects b "$INPUT/file"', {
    libraries: ["addons/submit"],
    input,
    programs: { kubectl },
  });
  expect(status).toBe(1);
  expect(stderr).not.toContain("hunter2");
  return { stderr, attempts: read("attempts").length };
}

const namespace = 'Error from server (NotFound): namespaces "demo" not found';

test.each([
  [namespace, 'namespaces "demo" not found'],
  ['error: resource mapping not found: no matches for kind "Widget" in version "a/v1"', 'kind "Widget"'],
  [
    'The Secret "a" is invalid: type: Invalid value: "hunter2": field is immutable',
    "type: Invalid value; field is immutable",
  ],
  [
    "failed to create typed patch object (a/b; /v1, Kind=Secret): .data.pin: expected string, got &{hunter2}",
    ".data.pin",
  ],
  ['admission webhook "a.example.com" denied the request: hunter2 is too short', "a.example.com"],
])("stops early and shows the cause without values: %s", (error, cause) => {
  const { stderr, attempts } = submitted(error);
  expect(stderr).toContain(cause);
  expect(attempts).toBeLessThanOrEqual(4);
});

test("waits for a namespace while an operator is starting, and shows the error meanwhile", () => {
  const { stderr, attempts } = submitted(namespace, { starting: true });
  expect(stderr).toMatch(/still waiting .*namespaces "demo" not found/);
  expect(attempts).toBeGreaterThan(4);
});
