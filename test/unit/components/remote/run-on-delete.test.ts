import { expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox, wallClock } from "../../../support/shell/sandbox";

const script = "remote/run-on-delete.sh";

/** Runs run-on-delete.sh with a fake ssh that runs the bash code `lines`. */
const remove = (lines: string, ...more: string[]) => run(shellSources(script), lines, ...more);

const hanging = "exec sleep 60";

/** Matches the output of a failed removal of lb-2: a note with the exit status and the manual cleanup instruction. */
const cleanupNote = (status: number) =>
  expect.stringMatching(
    new RegExp(`^removing lb-2\nnote: could not clean up lb-2 .*status ${status}\\).*: reset it\n$`),
  );

function run(sources: Readonly<Record<string, string>>, lines: string, ...more: string[]) {
  // Only the test in which ssh hangs needs a short deadline. The others get enough time for a busy test machine.
  const [deadline, env] = lines === hanging ? [2, wallClock] : [15, {}];
  const input = renderStep({
    script,
    sources,
    input: { ssh_config: "Host machine\n", step: "the step text\n", listed: "key\n" },
    deadline,
  });
  const words = ["-s", "--", "lb-2", "reset it", "bash -s # leave", ...more];
  // The fake ps hides the Pulumi operations of other tests.
  return new Sandbox({ ps: "", ssh: lines }).run(words, { input, env, timeout: 20_000 });
}

test("runs the step on a reachable machine, with only the supplied files", () => {
  const { read, ...ended } = remove(
    'printf "%s|" "$@" >$there/words; ls . | grep -vF ssh. | xargs >>$there/words; cat >$there/step',
  );
  expect(ended).toEqual({ status: 0, stdout: "", stderr: "removing lb-2\n" });
  expect(read("words")).toBe("-F|ssh_config|machine|bash -s # leave|listed ssh_config step\n");
  expect(read("step")).toBe("the step text\n");
});

test.each([
  ["is unreachable", "exit 255", 255],
  ["hangs", hanging, 124],
])("succeeds and prints the manual cleanup if the machine %s", (_, lines, status) => {
  expect(remove(lines)).toMatchObject({
    status: 0,
    stderr: cleanupNote(status),
  });
});

test.each([1, 2, 75, 130])("fails with the step's status (%i) only if insist is set", (failure) => {
  const lines = `echo "error: no" >&2; exit ${failure}`;
  expect(remove(lines, "insist")).toMatchObject({ status: failure, stderr: "removing lb-2\nerror: no\n" });
  expect(remove(lines)).toMatchObject({ status: 0, stderr: expect.stringContaining(`status ${failure})`) });
});

test.each([
  ["is unreachable", "exit 255", 255],
  ["hangs", hanging, 124],
  ["hangs until ssh is killed", "exit 137", 137],
])("succeeds even with insist if the machine %s", (_, lines, status) => {
  expect(remove(lines, "insist")).toMatchObject({
    status: 0,
    stderr: cleanupNote(status),
  });
});

test("succeeds with insist if the step succeeds", () => {
  expect(remove("cat >$there/step", "insist")).toMatchObject({ status: 0, stderr: "removing lb-2\n" });
});

test.each([
  ["fails immediately, as with a busy sshd", "25", "removing lb-2\n"],
  ["breaks during the step", "-1", "connection was lost"],
])("retries if the connection %s", (_, seconds, message) => {
  const library = "remote/ssh.sh";
  const { [library]: text, ...others } = shellSources(script);
  const sources = { ...others, [library]: text.replace("SSH_UNREACHABLE=25", `SSH_UNREACHABLE=${seconds}`) };
  const lines = 'echo >>$there/tried; wc -l <$there/tried >$there/tries; [ "$(cat $there/tries)" != 1 ] || exit 255';
  const { status, stderr, read } = run(sources, lines, "insist");
  expect({ status, tries: read("tries") }).toEqual({ status: 0, tries: "2\n" });
  expect(stderr).toContain(message);
});
