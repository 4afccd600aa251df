import { expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox, wallClock } from "../../../support/shell/sandbox";

const script = "remote/run-on-delete.sh";

/** Runs the script with an ssh of these lines. */
const takeLeave = (lines: string, ...more: string[]) => run(shellSources(script), lines, ...more);

const hanging = "exec sleep 60";

function run(sources: Readonly<Record<string, string>>, lines: string, ...more: string[]) {
  // One that ends by itself has all the time that a busy machine needs.
  const [deadline, env] = lines === hanging ? [2, wallClock] : [15, {}];
  const input = renderStep({
    script,
    sources,
    input: { ssh_config: "Host machine\n", step: "what is to be done\n", listed: "key\n" },
    deadline,
  });
  const words = ["-s", "--", "lb-2", "do it there", "bash -s # leave", ...more];
  return new Sandbox({ ssh: lines }).run(words, { input, env, timeout: 20_000 });
}

test("a machine that can be reached runs the step, by nothing but the files that came with it", () => {
  const { read, ...ended } = takeLeave(
    'printf "%s|" "$@" >$there/words; ls . | xargs >>$there/words; cat >$there/step',
  );
  expect(ended).toEqual({ status: 0, stdout: "", stderr: "taking leave of lb-2\n" });
  expect(read("words")).toBe("-F|ssh_config|machine|bash -s # leave|listed ssh_config step\n");
  expect(read("step")).toBe("what is to be done\n");
});

test.each([
  ["is dead", "exit 255", 255],
  ["does not answer", hanging, 124],
])("one that %s holds nobody up, and it is said what to do", (_, lines, status) => {
  expect(takeLeave(lines)).toMatchObject({
    status: 0,
    stderr: `taking leave of lb-2\nnote: lb-2 could not be told that it is let go (status ${status}); if it lives on: do it there\n`,
  });
});

test.each([1, 2, 75, 130])(
  "one that is not let go of before it has left: what it fails with (%i) is passed on",
  (failure) => {
    const lines = `echo "error: no" >&2; exit ${failure}`;
    expect(takeLeave(lines, "insist")).toMatchObject({ status: failure, stderr: "taking leave of lb-2\nerror: no\n" });
    expect(takeLeave(lines)).toMatchObject({ status: 0, stderr: expect.stringContaining(`(status ${failure})`) });
  },
);

test.each([
  ["is dead", "exit 255", 255],
  ["does not answer", hanging, 124],
  ["does not even end", "exit 137", 137],
])("one that %s holds nobody up even so", (_, lines, status) => {
  expect(takeLeave(lines, "insist")).toMatchObject({
    status: 0,
    stderr: `taking leave of lb-2\nnote: lb-2 could not be told that it is let go (status ${status}); if it lives on: do it there\n`,
  });
});

test("one that is not let go of before it has left, and has left", () => {
  expect(takeLeave("cat >$there/step", "insist")).toMatchObject({ status: 0, stderr: "taking leave of lb-2\n" });
});

test.each([
  ["at once may have met a busy sshd, and is asked again", "25", "taking leave of lb-2\n"],
  ["while it was at it lives, and is asked once more", "-1", "trying again"],
])("one whose connection breaks %s", (_, seconds, said) => {
  const library = "remote/ssh.sh";
  const { [library]: text, ...others } = shellSources(script);
  const sources = { ...others, [library]: text.replace("SSH_UNREACHABLE=25", `SSH_UNREACHABLE=${seconds}`) };
  const lines = 'echo >>$there/tried; wc -l <$there/tried >$there/tries; [ "$(cat $there/tries)" != 1 ] || exit 255';
  const { status, stderr, read } = run(sources, lines, "insist");
  expect({ status, tries: read("tries") }).toEqual({ status: 0, tries: "2\n" });
  expect(stderr).toContain(said);
});
