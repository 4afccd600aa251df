import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { labEnvironment, root } from "../support/place";
import { run } from "../support/process";

// The compiled command with real pipes and the real Pulumi, in an empty folder.

async function shell(line: string) {
  const [cwd, backend] = ["folder-", "backend-"].map((name) => mkdtempSync(join(tmpdir(), name)));
  const { PULUMI_STACK, KUBEADM_HA_PULUMI, ...lab } = await labEnvironment("lab");
  const env = { ...lab, PULUMI_BACKEND_URL: `file://${backend}`, MAIN: join(root, "dist/cli/main.js") };
  return run(["bash", "-o", "pipefail", "-c", `kubeadm-ha() { node "$MAIN" "$@"; }; ${line}`], {
    cwd,
    env,
    deadline: 180,
  });
}

test.each([
  ["restore --help >&3", 0],
  ["destroy 2>&3", 2],
])("'%s' keeps its exit status and prints no stack trace if the pipe is closed", async (line, status) => {
  expect(await shell(`exec 3> >(true); wait $!; kubeadm-ha ${line}`)).toMatchObject({ status, output: "" });
});

test.each(["status", "plan --stack prod", "backup list"])("'%s' outside a project says what to do", async (line) => {
  const { status, output } = await shell(`kubeadm-ha ${line}`);
  expect(status).toBe(2);
  expect(output).toMatch(/is not in a Pulumi project; change to .* --kubeconfig FILE/);
  expect(output).not.toMatch(/pulumi new|debug|running 'pulumi/);
});

test("--debug logs the processes and the stack of the error", async () => {
  const { stdout, output } = await shell("kubeadm-ha status --debug");
  expect(stdout).toBe("");
  expect(output).toMatch(/^debug: [\d.]+ s: exited with status \d+: pulumi stack export --show-secrets$/m);
  expect(output).toMatch(/^ +at .*pulumi\.js/m);
});

test("init --aws reads the addresses from a pipe, and writes a project that depends on the AWS package", async () => {
  const init = "kubeadm-ha init --aws eu-west-1 >&2";
  expect(await shell(`${init} </dev/null || { ls -A; exit 7; }`)).toMatchObject({ status: 7, stdout: "" });
  const { status, stdout, output } = await shell(`printf 203.0.113.7 | ${init} && cat package.json - stacks/* <<<---`);
  expect(status, output).toBe(0);
  const [manifest, stack] = stdout.split("---\n").map((text) => parse(text));
  expect(manifest.dependencies["@pulumi/aws"]).toMatch(/^7\./);
  expect(stack.config["kubeadm-ha:machines"].apiCidrs).toEqual(["203.0.113.7/32"]);
});

test("age accepts the backup key that init creates, and init accepts a key of age", async () => {
  const { KUBEADM_HA_LAB } = await labEnvironment("lab");
  const { status, output } = await shell(`PATH+=:$(node -p 'require("${KUBEADM_HA_LAB}").bundle.path')/bin; set -e
    age-keygen -o theirs.key
    for key in ours theirs; do
      echo 203.0.113.7 | kubeadm-ha init --aws eu-west-1 --stack $key --backup-key $key.key
      echo "read with $key" | age -r "$(grep -o 'age1.*' stacks/Pulumi.$key.yaml)" | age -d -i $key.key
    done`);
  expect(status, output).toBe(0);
  expect(output).toMatch(/read with ours.*read with theirs/s);
});
