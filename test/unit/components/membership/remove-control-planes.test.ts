import { describe, expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { Sandbox } from "../../../support/shell/sandbox";

const names = ["cp-1", "cp-2", "cp-3", "cp-4"];

/**
 * Runs `script` with a fake ssh that runs the bash code `lines`. In that code, `$machine` is the target machine and
 * `$step` is the name of the remote command.
 */
function run(script: string, lines: string, steps: string[]) {
  // The fake ps hides the Pulumi operations of other tests.
  const sandbox = new Sandbox({
    ps: "",
    ssh: `machine=$(basename "$PWD") step=\${*: -1}
echo "$step $machine" >>$there/asked; cat >"$there/$step-$machine"\n${lines}`,
  });
  const files = names.flatMap((name) => [
    [`${name}/ssh_config`, "Host machine\n"],
    ...steps.map((step) => [`${name}/${step}`, step]),
  ]);
  const input = {
    ...Object.fromEntries(files),
    listed: "key\n",
    machines: `${names.join("\n")}\n`,
    ...Object.fromEntries(steps.map((step) => [`${step}.step`, `the text of ${step}\n`])),
  };
  const { read, ...ended } = sandbox.run(["-s", "--", names.join(",")], {
    input: renderStep({ script, sources: shellSources(script), input, deadline: 300 }),
    timeout: 20_000,
  });
  return { ...ended, read, asked: read("asked").split("\n").filter(Boolean) };
}

describe("the removal of control-plane nodes that are no longer listed", () => {
  const remove = (lines: string) => run("membership/remove-control-planes.sh", lines, ["admitted", "leave"]);
  const allowlist = (list: string[], more = "") =>
    `${more}\n[ $step != admitted ] || { printf '%s\\n' ${list.join(" ")}; exit; }`;

  test("removes only those nodes, one at a time, in the order of the previous list", () => {
    const { status, stderr, asked, read } = remove(allowlist(["cp-1", "cp-3", "cp-11"]));
    expect({ status, asked }).toEqual({ status: 0, asked: ["admitted cp-1", "leave cp-2", "leave cp-4"] });
    expect(stderr).toMatch(/^removing cp-2 .*\nremoving cp-4 .*\n$/);
    expect([read("admitted-cp-1"), read("leave-cp-4")]).toEqual(["the text of admitted\n", "the text of leave\n"]);
  });

  test.each([
    ["every node", "exit 72", "cp-4"],
    ["the removed node", `${allowlist(["cp-1"])}; exit 72`, "cp-2"],
  ])("fails if %s lacks the script archive", (_, lines, name) => {
    expect(remove(lines)).toMatchObject({
      status: 72,
      stderr: expect.stringContaining(`${name} has no script archive`),
    });
  });

  test("removes no node if every previous node is still listed, even if nodes were added", () => {
    expect(remove(allowlist([...names, "cp-5"]))).toMatchObject({ status: 0, stderr: "", asked: ["admitted cp-1"] });
  });

  test.each([1, 2, 75, 130])("stops at the first removal that fails (status %i)", (failure) => {
    const { status, stderr, asked } = remove(`${allowlist(["cp-1", "cp-3"])}\necho "error: no" >&2; exit ${failure}`);
    expect({ status, asked }).toEqual({ status: failure, asked: ["admitted cp-1", "leave cp-2"] });
    expect(stderr).toMatch(/^removing cp-2 .*\nerror: no\n$/);
  });

  test.each([
    [255, 3],
    [137, 1],
  ])("skips an unreachable node (status %i) with a note, and continues", (sshStatus, tries) => {
    const { status, stderr, asked } = remove(
      `${allowlist(["cp-1", "cp-3"])}\n[ $machine != cp-2 ] || exit ${sshStatus}`,
    );
    const tried = Array(tries).fill("leave cp-2");
    expect({ status, asked }).toEqual({ status: 0, asked: ["admitted cp-1", ...tried, "leave cp-4"] });
    expect(stderr).toMatch(/^removing cp-2 .*\nnote: cp-2 is unreachable.*\nremoving cp-4 .*\n$/);
  });

  test("uses the allowlist of the first machine that can read it, and ignores the output of failed reads", () => {
    const first = "case $step-$machine in admitted-cp-1) exit 255 ;; admitted-cp-2) echo cp-4; exit 75 ;; esac";
    const { status, asked } = remove(allowlist(["cp-1", "cp-2", "cp-3"], first));
    expect({ status, asked }).toEqual({
      status: 0,
      asked: [...Array(3).fill("admitted cp-1"), "admitted cp-2", "admitted cp-3", "leave cp-4"],
    });
  });

  test.each([
    ["is reachable", "exit 255"],
    ["has a ready API server", "exit 75"],
    ["returns an allowlist", "exit 0"],
  ])("removes no node, and prints a note, if no machine %s", (_, lines) => {
    const { status, stderr, asked } = remove(lines);
    expect({ status, asked: [...new Set(asked)] }).toEqual({
      status: 0,
      asked: names.map((name) => `admitted ${name}`),
    });
    expect(stderr).toMatch(/^note: cannot read .*allowlist.*\n$/);
  });
});

describe("the teardown of a cluster", () => {
  const announce = (lines: string) => run("membership/announce-teardown.sh", lines, ["dissolve"]);
  const all = names.map((name) => `dissolve ${name}`);

  test("marks all machines in parallel", () => {
    const together = `until [ "$(wc -l <$there/asked)" = ${names.length} ]; do sleep 0.1; done`;
    const { status, stderr, asked, read } = announce(together);
    expect({ status, stderr, asked: asked.sort() }).toEqual({ status: 0, stderr: "", asked: all });
    expect(read("dissolve-cp-3")).toBe("the text of dissolve\n");
  });

  test.each([255, 137])("continues if a machine is unreachable (status %i)", (sshStatus) => {
    const { status, stderr, asked } = announce(`[ $machine != cp-2 ] || exit ${sshStatus}`);
    expect({ status, stderr, asked: [...new Set(asked)].sort() }).toEqual({
      status: 0,
      stderr: expect.stringMatching(/^note: cp-2 is unreachable.*\n$/),
      asked: all,
    });
  });

  test.each(["cp-1", "cp-4"])("fails if marking %s fails, but still tries every machine", (name) => {
    const { status, stderr, asked } = announce(`[ $machine != ${name} ] || { echo "disk is full" >&2; exit 1; }`);
    expect({ status, asked: asked.sort() }).toEqual({ status: 1, asked: all });
    expect(stderr).toMatch(/^disk is full\nerror: could not mark .*teardown\n {2}to do: .*'pulumi destroy'.*\n$/);
  });
});
