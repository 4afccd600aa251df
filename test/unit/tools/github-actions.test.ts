import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { staticConfig } from "../../support/fixtures";
import { GitHubDouble } from "../../support/github/api";
import { root } from "../../support/place";
import { problems } from "../../support/problems";
import { Running } from "../../support/process";
import { stackConfig } from "../../support/pulumi/aws";
import { newSshKey } from "../../support/ssh-key";

const action = join(root, ".github/actions/preview");
let scratch: string;
beforeEach(() => {
  scratch = mkdtempSync(join(tmpdir(), "actions-"));
  return () => rmSync(scratch, { recursive: true });
});
const write = (file: string, text: string, mode = 0o644) => {
  mkdirSync(dirname(join(scratch, file)), { recursive: true });
  writeFileSync(join(scratch, file), text, { mode });
};
const read = (file: string) => readFileSync(join(scratch, file), "utf8");

describe("stacks.sh", () => {
  const git = (...args: string[]) => execFileSync("git", ["-C", scratch, ...args], { encoding: "utf8" });
  const run = (...args: string[]) =>
    spawnSync(join(root, ".github/stacks.sh"), args, { cwd: scratch, encoding: "utf8", timeout: 30_000 });
  const touched = (...args: string[]) => JSON.parse(run(...args).stdout);
  const commit = (files: string[]) => {
    for (const file of files) write(file, `${Math.random()}`);
    git("add", ".");
    git("-c", "user.name=a", "-c", "user.email=a@b", "commit", "-qm", "x");
  };
  beforeEach(() => void git("init", "-q"));

  describe("in a clone", () => {
    beforeEach(() => {
      write("Pulumi.yaml", readFileSync(join(root, "Pulumi.yaml"), "utf8"));
      const stacks = ["prod", "test", "lab", "lab-ipv6", "aws.example"].map((name) => `stacks/Pulumi.${name}.yaml`);
      commit([...stacks, "stacks/machines.prod.yaml", "tools/build/start.js", "examples/pki/Pulumi.dev.yaml"]);
    });

    test.each([
      [["stacks/Pulumi.prod.yaml"], ["prod"]],
      [["stacks/Pulumi.lab.yaml", "stacks/Pulumi.aws.example.yaml", "stacks/schema.json", "docs/a", "test/a.ts"], []],
      [["components/cluster/cluster.ts"], ["prod", "test"]],
      [["stacks/machines.prod.yaml"], ["prod", "test"]],
    ])("reports that a change to %j affects the stacks %j", (files, stacks) => {
      commit(files);
      expect(touched("HEAD^1")).toEqual(stacks);
    });

    test("prints all stacks after a first push or a force push, and only a known stack on request", () => {
      for (const digit of "0a") expect(touched(digit.repeat(40))).toEqual(["prod", "test"]);
      expect(touched("--only", "test")).toEqual(["test"]);
      expect(run("--only", "lab")).toMatchObject({ status: 1, stderr: expect.stringContaining("lab is not a stack") });
    });

    test("prints all stacks if no commit is given, and never prints a deleted stack", () => {
      expect(touched()).toEqual(["prod", "test"]);
      git("rm", "-q", "stacks/Pulumi.prod.yaml");
      commit([]);
      expect(touched("HEAD^1")).toEqual([]);
    });

    test("only warns if all stacks are the lab's or examples, as in kubeadm-ha's own repository", () => {
      git("rm", "-q", "stacks/Pulumi.prod.yaml", "stacks/Pulumi.test.yaml");
      expect(run()).toMatchObject({ status: 0, stdout: "[]\n", stderr: expect.stringMatching(/^::warning::No stack/) });
    });
  });

  test.each([
    ["Pulumi.yaml", "", "Pulumi.*.yaml"],
    ["Pulumi.yml", "", "Pulumi.*.yml"],
    ["Pulumi.yaml", "# stackConfigDir: other\nstackConfigDir: .\n", "Pulumi.*.yaml"],
    ["Pulumi.yaml", "stackConfigDir: stacks\r\n", "stacks/Pulumi.*.yaml"],
    [
      "Pulumi.yaml",
      'stackConfigDir: "./deploy/my (réal) stacks/" # comment\n',
      "deploy/my (réal) stacks/Pulumi.*.yaml",
    ],
    ["Pulumi.yaml", "stackConfigDir: 'docs'\n", "docs/Pulumi.*.yaml"],
  ])("finds the stacks of a %s with %j in %s", (project, setting, pattern) => {
    const file = (name: string) => pattern.replace("*", name);
    write(project, `name: infra\n${setting}`);
    commit([...["prod", "lab", "example", "prod.deploy"].map(file), "elsewhere/Pulumi.other.yaml"]);
    expect(touched()).toEqual(["lab", "prod"]);
    expect(run("--file", "prod").stdout).toBe(`${file("prod")}\n`);
    commit([file("prod"), "README.md"]);
    expect(touched("HEAD^1")).toEqual(["prod"]);
    commit(["cli/part-of-the-program.ts"]);
    expect(touched("HEAD^1")).toEqual(["lab", "prod"]);
  });

  test.each([
    [["Pulumi.yaml", "stacks/Pulumi.prod.yaml", "Pulumi.example.yaml"], " Pulumi.<stack>.yaml"],
    [["infra/Pulumi.yaml", "infra/Pulumi.prod.yaml"], "no Pulumi.yaml"],
  ])("fails if it finds no stack among %j", (files, hint) => {
    commit(files);
    for (const args of [[], ["HEAD"], ["--only", "prod"]])
      expect(run(...args)).toMatchObject({ status: 1, stdout: "", stderr: expect.stringContaining(hint) });
  });
});

describe("with-ssh-agent.sh", () => {
  const run = (env: object, script: string) =>
    new Running([join(root, ".github/with-ssh-agent.sh"), "sh", "-c", script], { env: { ...process.env, ...env } })
      .ended;

  test("loads a pasted key, hides it from the command, returns the command's status and stops the agent", async () => {
    const key = newSshKey();
    const SSH_PRIVATE_KEY = key.private.trim().replaceAll("\n", "\r\n");
    const { status, stdout } = await run({ SSH_PRIVATE_KEY }, "ssh-add -L; env; exit 3");
    expect(status).toBe(3);
    expect(stdout).toContain(key.public);
    expect(stdout).not.toContain("PRIVATE KEY");
    const [, socket] = /^SSH_AUTH_SOCK=(.+)/m.exec(stdout) ?? [];
    await expect.poll(() => existsSync(socket), { timeout: 20_000 }).toBe(false);
  });

  test("keeps the runner's own agent if the secret is not set", async () => {
    const { stdout } = await run({ SSH_PRIVATE_KEY: "", SSH_AUTH_SOCK: join(scratch, "own") }, "env");
    expect(stdout).toContain(`SSH_AUTH_SOCK=${scratch}/own`);
  });

  test.each([
    ["has a passphrase", () => newSshKey("passphrase").private],
    ["is a public key", () => newSshKey().public],
  ])("names the secret and does not run the command if the key %s", async (_, key) => {
    const { status, output } = await run({ SSH_PRIVATE_KEY: key() }, "echo command ran");
    expect(status).toBe(1);
    expect(output).toMatch(/::error::.*SSH_PRIVATE_KEY/);
    expect(output).not.toContain("command ran");
  });
});

test("without-secrets.mjs removes all encrypted values and leaves a valid configuration", () => {
  const { sshPrivateKey: _, ...plain } = staticConfig;
  const keys = Object.entries({ ...plain, sshPrivateKeyPassphrase: { secure: "v1:a" } });
  const config = Object.fromEntries(keys.map(([key, value]) => [`kubeadm-ha:${key}`, value]));
  const secret = { "kubeadm-ha:sshPrivateKey": { secure: "v1:b" } };
  write(
    "Pulumi.prod.yaml",
    stringify({ encryptionsalt: "v1:c", environment: ["esc"], config: { ...config, ...secret } }),
  );
  execFileSync(process.execPath, [join(root, ".github/without-secrets.mjs"), join(scratch, "Pulumi.prod.yaml")], {
    cwd: root,
  });
  expect(read("Pulumi.prod.yaml")).not.toMatch(/v1:|^environment/m);
  expect(problems(stackConfig(join(scratch, "Pulumi.prod.yaml")))).toEqual([]);
});

describe("the preview action", () => {
  const github = new GitHubDouble();
  let api: string;
  beforeAll(async () => {
    api = await github.start();
  });
  afterAll(() => github.stop());
  beforeEach(() => {
    github.entries.length = 0;
  });

  /** Runs the GitHub Action that previews a pull request, with fake `pulumi` and `kubeadm-ha` binaries. */
  async function preview(options) {
    const { details = "diff", stderr = "", json = "{}", plan = "the plan", status = 0, jsonStatus = 0, env } = options;
    write("stderr", stderr);
    write("details", details);
    write("json", json);
    write("plan", plan);
    const fakePulumi = [
      "#!/bin/sh",
      `echo "$PULUMI_ENABLE_STREAMING_JSON_PREVIEW$*" >>${scratch}/calls`,
      `case "$*" in *--json*) cat ${scratch}/json; cat ${scratch}/stderr >&2; exit ${jsonStatus} ;; esac`,
      `cat ${scratch}/details`,
      `[ ${status} = 0 ] || cat ${scratch}/stderr >&2`,
      `exit ${status}`,
    ];
    write("bin/pulumi", `${fakePulumi.join("\n")}\n`, 0o755);
    write("bin/kubeadm-ha", `#!/bin/sh\n[ "$1" = plan ] && cp "$4" ${scratch}/read && cat ${scratch}/plan\n`, 0o755);
    const environment = {
      PATH: `${scratch}/bin:${process.env.PATH}`,
      GITHUB_API_URL: api,
      GITHUB_SERVER_URL: "https://github.example",
      GITHUB_REPOSITORY: "a/b",
      GITHUB_RUN_ID: "7",
      GITHUB_STEP_SUMMARY: join(scratch, "summary"),
      TOKEN: "token",
      PULL_REQUEST: "12",
      ...env,
    };
    const run = (...command: string[]) => new Running(command, { env: environment, deadline: 60 }).ended;
    const previewed = await run(join(action, "preview.sh"), "prod", join(scratch, "out"), "kubeadm-ha");
    const posted = await run(process.execPath, join(action, "say.mjs"), "prod", join(scratch, "out"));
    expect(posted.output).toBe("");
    write("log", previewed.output);
    return previewed.status;
  }

  test("posts a comment, and updates it in the next run even if it is not on the first page", async () => {
    github.add({ body: "<!-- kubeadm-ha: preview of prod --> quoted by a person" }, "User");
    for (let i = 0; i < 120; i++) github.add({ body: `comment ${i}` });
    expect(await preview({})).toBe(0);
    expect(await preview({ plan: "another plan", details: "```\ndiff\n```" })).toBe(0);
    expect(github.entries).toHaveLength(122);
    expect(github.entries[121].body).toMatch(
      new RegExp(
        "^<!-- kubeadm-ha: preview of prod -->\n## .* prod\n\nanother plan\n" +
          "<details><summary>.+</summary>\n\n````\n```\ndiff\n```\n````\n\n</details>\n$",
      ),
    );
    expect(read("summary")).toContain("## prod\n\nanother plan\n");
  });

  test("passes the JSON preview, which has dependencies, to the plan", async () => {
    await preview({ json: "the JSON preview", env: { DRIFT: "true", PULUMI_ENABLE_STREAMING_JSON_PREVIEW: "true" } });
    expect(read("read")).toBe("the JSON preview");
    expect(read("calls")).toMatch(/^preview --stack prod .*--refresh --json --show-sames$/m);
  });

  test("fails and shows the error if only the JSON preview fails", async () => {
    expect(await preview({ jsonStatus: 255, json: "", stderr: "second run" })).toBe(255);
    expect(github.entries[0].body).toMatch(/The preview failed.*second run/s);
  });

  test("fails the check and still posts the error if the preview fails", async () => {
    expect(await preview({ status: 255, json: "", details: "no such stack" })).toBe(255);
    expect(github.entries[0].body).toMatch(/The preview failed before.*no such stack/s);
    expect(read("log")).toMatch(/^::stop-commands::(\w+)\nno such stack\n::\1::$/m);
    expect(read("summary")).toContain("no such stack");
  });

  test.each([0, 58])("starts with each error, once, if the SDK added its prefix %i times", async (count) => {
    const reason = "2 problems:\n  a: ```\n  b: wrong";
    const error = `error: ${'error serializing property "stdin": '.repeat(count)}${reason}\n`;
    await preview({ status: 255, jsonStatus: 255, stderr: `warning: old\n${error}${error}error: another\n` });
    const fence = "````";
    const start = `${fence}\nerror: ${reason}\n\nerror: another\n${fence}\n\nthe plan`;
    for (const text of [github.entries[0].body, read("summary")]) {
      expect(text.split(/^## .*\n\n/m)[1].slice(0, start.length)).toBe(start);
      expect(text.match(/b: wrong|warning: old/g)).toEqual(["b: wrong", "warning: old"]);
    }
  });

  test("shows the start of the error even if both the error and the plan are too long", async () => {
    await preview({ status: 255, stderr: `error: reason${"e".repeat(70_000)}`, plan: "p".repeat(70_000) });
    expect(github.entries[0].body).toMatch(/error: reason.*too long/s);
    expect(github.entries[0].body.length).toBeLessThanOrEqual(65_536);
  });

  test("truncates the middle of Pulumi's output to fit GitHub's limit, and never truncates the plan", async () => {
    const plan = "p".repeat(30_000);
    await preview({ plan, details: `begin${"d".repeat(100_000)}end` });
    const [{ body }] = github.entries;
    expect(body.length).toBeLessThanOrEqual(65_536);
    expect(body.length).toBeGreaterThan(65_500);
    expect(body).toContain(plan);
    expect(body).toMatch(/\nbegind+\n\n… output truncated.*\n\nd+end\n/);
    await preview({ plan: "p".repeat(70_000) });
    expect(github.entries[0].body).toMatch(/too long.*\]\(https:\/\/github\.example\/a\/b\/actions\/runs\/7\)/);
  });

  test("keeps one issue open while there is drift, and closes it when the drift is gone", async () => {
    const env = { DRIFT: "true", PULL_REQUEST: "" };
    await preview({ env, plan: "Nothing changes.\n" });
    expect(github.entries).toEqual([]);
    await preview({ env });
    await preview({ env, plan: "more" });
    expect(github.entries).toMatchObject([{ title: expect.stringMatching(/^Drift.* prod /), state: "open" }]);
    expect(github.entries[0].body).toContain("more");
    await preview({ env, plan: "Nothing changes.\n" });
    expect(github.entries.map(({ state }) => state)).toEqual(["closed"]);
  });
});
