import { expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox, wallClock } from "../../../support/shell/sandbox";

const names = ["cp-1", "cp-2", "cp-3"];

/**
 * Runs run-on-any.sh with a fake ssh that runs the bash code `lines`, in which `$machine` is the target machine.
 * `limit` is the timeout per machine, and `begun` is the time already elapsed, both in seconds.
 */
function runOnAny(lines: string, { limit = 30, begun = 0, clock = {} } = {}) {
  const sandbox = new Sandbox({ ssh: `machine=$(basename "$PWD"); echo "$machine" >>$there/asked\n${lines}` });
  const files = names.flatMap((name) => [
    [`${name}/ssh_config`, "Host machine\n"],
    [`${name}/command`, "bash -s # do it"],
  ]);
  const script = "remote/run-on-any.sh";
  const input = {
    ...Object.fromEntries(files),
    machines: `${names.join("\n")}\n`,
    limit: `${limit}\n`,
    "command.step": "the step text\n",
  };
  const ended = sandbox.run(["-s", "--", "membership/reconcile.sh"], {
    input: renderStep({ script, sources: shellSources(script), input, deadline: 300 }),
    timeout: 20_000,
    env: { CLOCK: `${begun}`, ...clock },
  });
  return { ...ended, asked: ended.read("asked").trim().split("\n") };
}

test("runs the step on the first machine, with only the supplied SSH configuration, and prints its output", () => {
  const { status, stdout, asked, read } = runOnAny('printf "%s|" "$@" >$there/words; cat >$there/step; echo result');
  expect({ status, stdout, asked }).toEqual({ status: 0, stdout: "result\n", asked: ["cp-1"] });
  expect(read("words")).toBe("-F|ssh_config|-E|ssh.log|machine|bash -s # do it|");
  expect(read("step")).toBe("the step text\n");
});

test("skips machines that are unreachable or not ready, and discards their output", () => {
  const { status, stdout, asked } = runOnAny(
    "echo of $machine; case $machine in cp-1) exit 255 ;; cp-2) exit 75 ;; esac",
  );
  expect({ status, stdout, asked }).toEqual({ status: 0, stdout: "of cp-3\n", asked: ["cp-1", "cp-1", ...names] });
});

test("repeats a login that a busy sshd has dropped, and prints only the output of the last attempt", () => {
  const { status, stdout, asked } = runOnAny('echo result; [ "$(wc -l <$there/asked)" -gt 1 ] || exit 255');
  expect({ status, stdout, asked }).toEqual({ status: 0, stdout: "result\n", asked: ["cp-1", "cp-1"] });
});

const reject = 'echo "root@$machine: Permission denied (publickey)." >>ssh.log; exit 255';

test("skips a machine that rejects the key, without a second login", () => {
  expect(runOnAny(`[ $machine = cp-2 ] || { ${reject}; }`)).toMatchObject({ status: 0, asked: ["cp-1", "cp-2"] });
});

test("fails at once if every machine rejects the key, and calls no machine unreachable", () => {
  const { status, stderr, asked } = runOnAny(reject);
  expect({ status, asked }).toEqual({ status: 1, asked: names });
  expect(stderr).toMatch(/^error: the SSH login to cp-1 was refused .*\n.*\n {2}to do: .*authorized_keys/);
  expect(stderr).not.toContain("unreachable");
});

test("passes the step's progress to standard error, and its result only to standard output", () => {
  const { stdout, stderr } = runOnAny("echo 'draining worker-1' >&2; echo a secret");
  expect({ stdout, stderr }).toEqual({ stdout: "a secret\n", stderr: "draining worker-1\n" });
});

test("fails with the step's status and error, and tries no other machine", () => {
  const { status, stderr, asked } = runOnAny("echo 'error: no such taint' >&2; exit 1");
  expect({ status, asked }).toEqual({ status: 1, asked: ["cp-1"] });
  expect(stderr).toContain("error: no such taint");
});

test("retries all machines while none can run the step, and prints the reasons", () => {
  const { status, stderr, asked } = runOnAny('[ "$(wc -l <$there/asked)" -gt 4 ] || exit 75');
  expect({ status, asked }).toEqual({ status: 0, asked: [...names, "cp-1", "cp-2"] });
  expect(stderr).toMatch(/^cp-1 is not ready.*; cp-2 is not ready.*; cp-3 is not ready.*; retrying\n$/);
});

test("fails after two minutes with each machine's reason, and does not repeat ssh's error", () => {
  const unreachable = 'echo "ssh: connect to host $machine port 22: Connection refused" >>ssh.log; exit 255';
  const { status, stderr } = runOnAny(`[ $machine = cp-2 ] && exit 75; ${unreachable}`, { begun: 110 });
  const reasons = [
    "cp-1 is unreachable \\(ssh: connect to host cp-1 port 22: Connection refused\\)",
    "cp-2 is not ready[^;]*",
    "cp-3 is unreachable \\(ssh: connect to host cp-3 port 22: Connection refused\\)",
  ].join("; ");
  expect(status).toBe(1);
  expect(stderr).toMatch(
    new RegExp(
      `^${reasons}; retrying\nerror: no machine [^:]*: ${reasons}\n  expected: .*\n  to do: .*'pulumi up'.*\n$`,
    ),
  );
});

test("stops a step that hangs at the time limit, and names the machine", () => {
  const { status, stderr, asked } = runOnAny("exec sleep 60", { limit: 1, clock: wallClock });
  expect({ status, asked }).toEqual({ status: 1, asked: ["cp-1"] });
  expect(stderr).toMatch(/^error: .*did not finish on cp-1 within 1 s\n {2}to do: .*'pulumi up'.*\n$/);
});
