import { expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

const run = (code: string) =>
  shell(`sleep() { SECONDS=$((SECONDS + 10)); }\n${code}`, { libraries: ["shell/progress"] });
const growsUntil = (seconds: number) =>
  run(`amount() { echo "$((SECONDS < ${seconds} ? SECONDS : ${seconds})) MiB"; }
    is_done() { [ $SECONDS -ge 200 ]; }
    PROGRESS=amount poll 30 "the copy" is_done`);

test("work that makes progress outlasts its limit, and shows its amount", () => {
  expect(growsUntil(200)).toMatchObject({ status: 0, stderr: expect.stringContaining("the copy: 190 MiB") });
});

test("the limit counts from the last progress", () => {
  expect(growsUntil(100).stderr).toContain("error: waited 130 s for the copy; stalled at 100 MiB");
});

test("a stalled command is stopped with its children, which would otherwise keep the output open", () => {
  expect(
    run('hang() { tail -f /dev/null | cat; }; PROGRESS="progress_written $WORK" progress_run it $WORK/log hang | cat')
      .status,
  ).toBe(1);
});

test("a command keeps its output and its exit status", () => {
  const code = "unset -f sleep; progress_run it $WORK/log bash -c 'echo out; exit 3'";
  expect(run(code)).toMatchObject({ status: 3, stdout: "out\n" });
});
