import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";
import { shortTee } from "../../../support/shell/short-tee";

const work = String.raw`work() { echo first; echo '  a\b ' >&2; printf last; return 3; }`;
const lines = "first\n  a\\b \nlast\n";

test("a logged attempt keeps all output and the exit status, even if tee stops early", () => {
  const result = shell(`${work}; echo old >$there/log; attempt_logged $there/log work; echo $attempted`, {
    programs: shortTee,
  });
  expect(result).toMatchObject({ stdout: "3\n", stderr: lines });
  expect(result.read("log")).toBe(lines);
});

test("a logged attempt completes its log after the SSH connection is lost", () => {
  const { stdout, read } = shell(
    `${work}; exec 2> >(true); wait $!; attempt_logged $there/log work; echo $attempted`,
    {},
  );
  expect([stdout, read("log")]).toEqual(["3\n", lines]);
});

test("a logged attempt completes although its log cannot be written", () => {
  const { stdout, stderr } = shell(`${work}; attempt_logged /dev/full work; echo $attempted`, {});
  expect([stdout, stderr]).toEqual(["3\n", lines]);
});
