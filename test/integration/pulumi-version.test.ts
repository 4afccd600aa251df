import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { textOf } from "../support/docs";
import { root } from "../support/place";
import { run } from "../support/process";
import { Sandbox } from "../support/shell/sandbox";

/** Runs the compiled command with a Pulumi whose stack is empty. `version` is the bash code of `pulumi version`. */
async function runWith(version: string, command: string) {
  const sandbox = new Sandbox({
    pulumi: `echo "$*" >>$there/calls
      case "$*" in version) ${version} ;; "stack --show-name") echo prod ;; *) echo '{"deployment": {}}' ;; esac`,
    ssh: '[ "$1" = -GT ] || exit 255; for host; do :; done; printf "%s\\n" "hostname $host" "user root" "port 22"',
  });
  onTestFinished(() => rmSync(sandbox.there, { recursive: true }));
  const { there } = sandbox;
  const env = { PATH: `${there}/bin:${process.env.PATH}`, HOME: there, SHLVL: "1" };
  const result = await run([process.execPath, join(root, "dist/cli/main.js"), ...command.split(" ")], {
    cwd: there,
    env,
  });
  return { ...result, calls: sandbox.read("calls").trim().split("\n"), files: readdirSync(there) };
}

test.each([
  "init --ssh a.invalid,b.invalid,c.invalid --virtual-ip 192.0.2.10",
  "adopt --stack prod a.invalid",
  "bundle --list",
  "repair --rerun addons --yes",
  "restore latest --yes",
  "drill --break-this-cluster",
  ...["check", "picture", "kubeconfig", "status", "repair", "certs", "reboot", "backup", "defrag"],
])("%s refuses an old Pulumi before it changes anything", async (command) => {
  const { status, output, calls, files } = await runWith("echo v3.199.0", command);
  expect(output).toMatch(/^error: Pulumi is version 3\.199\.0; expected: 3\.200\.0 or later; upgrade /);
  expect(status).toBe(2);
  expect(calls.filter((call) => !/^(version|whoami|stack export|stack --show-name)/.test(call))).toEqual([]);
  expect(files).not.toContain("stacks");
});

test.each(["v3.99.1", "v2.250.0", "v3.150.0-alpha.x1a2b3c"])("%s is too old", async (version) => {
  expect((await runWith(`echo ${version}`, "status")).output).toContain("expected: 3.200.0 or later");
});

test.each(["echo v3.200.0", "echo 3.1000.0", "echo v4.0.0", "echo", "exit 1"])(
  "a Pulumi that answers with '%s' is accepted, and its version is read once",
  async (version) => {
    const { output, calls } = await runWith(version, "check");
    expect(output).toContain("no cluster yet");
    expect(calls.filter((call) => call === "version")).toHaveLength(1);
  },
);

test("a command does not wait for the version before it reads the stack", async () => {
  const whenExported = "until grep -q export $there/calls; do [ $SECONDS -lt 30 ] || exit; sleep 0.1; done";
  expect((await runWith(`${whenExported}; echo v3.199.0`, "status")).output).toContain("3.199.0");
});

test.each(["docs/requirements.md", "docs/getting-started.md"])(
  "%s states the version that is checked",
  async (page) => {
    const { output } = await runWith("echo v3.0.0", "status");
    expect(textOf(page)).toContain(`Pulumi ${/expected: (\d+\.\d+)/.exec(output)?.[1]} or later`);
  },
);
