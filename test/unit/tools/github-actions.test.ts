import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { staticConfig } from "../../support/fixtures";
import { root } from "../../support/place";
import { problems } from "../../support/problems";
import { Running } from "../../support/process";
import { stackConfig } from "../../support/pulumi/aws";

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
  const touched = (...args: string[]) =>
    JSON.parse(execFileSync(join(root, ".github/stacks.sh"), args, { cwd: scratch, encoding: "utf8" }));
  const commit = (files: string[]) => {
    for (const file of files) write(file, `${Math.random()}`);
    git("add", ".");
    git("-c", "user.name=a", "-c", "user.email=a@b", "commit", "-qm", "x");
  };
  beforeEach(() => {
    git("init", "-q");
    const stacks = ["prod", "test", "lab", "lab-ipv6", "aws.example"].map((name) => `stacks/Pulumi.${name}.yaml`);
    commit([...stacks, "stacks/machines.prod.yaml", "components/cluster/cluster.ts", "docs/a.md", "test/x.test.ts"]);
  });

  test.each([
    [["stacks/Pulumi.prod.yaml"], ["prod"]],
    [
      ["stacks/Pulumi.lab.yaml", "stacks/Pulumi.aws.example.yaml", "stacks/schema.json", "docs/a.md", "test/x.test.ts"],
      [],
    ],
    [["components/cluster/cluster.ts"], ["prod", "test"]],
    [["stacks/machines.prod.yaml"], ["prod", "test"]],
  ])("reports that a change to %j affects the stacks %j", (files, stacks) => {
    commit(files);
    expect(touched("HEAD^1")).toEqual(stacks);
  });

  test("prints all stacks after a first push or a force push, and only a known stack on request", () => {
    for (const digit of "0a") expect(touched(digit.repeat(40))).toEqual(["prod", "test"]);
    expect(touched("--only", "test")).toEqual(["test"]);
    expect(() => touched("--only", "lab")).toThrow("lab is not a stack");
  });

  test("prints all stacks if no commit is given, and never prints a deleted stack", () => {
    expect(touched()).toEqual(["prod", "test"]);
    git("rm", "-q", "stacks/Pulumi.prod.yaml");
    commit([]);
    expect(touched("HEAD^1")).toEqual([]);
  });
});

test("without-secrets.mjs removes all encrypted values and leaves a valid configuration", () => {
  const { sshPrivateKey: _, ...plain } = staticConfig;
  const keys = Object.entries({ ...plain, sshPrivateKeyPassphrase: { secure: "v1:a" } });
  const config = Object.fromEntries(keys.map(([key, value]) => [`kubeadm-ha:${key}`, value]));
  const secret = { "kubeadm-ha:sshPrivateKey": { secure: "v1:b" } };
  write("Pulumi.prod.yaml", stringify({ encryptionsalt: "v1:c", config: { ...config, ...secret } }));
  execFileSync(process.execPath, [join(root, ".github/without-secrets.mjs"), join(scratch, "Pulumi.prod.yaml")], {
    cwd: root,
  });
  expect(read("Pulumi.prod.yaml")).not.toContain("v1:");
  expect(problems(stackConfig(join(scratch, "Pulumi.prod.yaml")))).toEqual([]);
});

/** A fake GitHub server with the comment and issue endpoints that this repository's GitHub Action calls. */
class GitHubDouble {
  readonly entries: { number: number; id: number; body: string; title?: string; state: string; user: object }[] = [];
  private readonly server: Server = createServer(async (request, response) => {
    let text = "";
    for await (const chunk of request) text += chunk;
    const { pathname, searchParams } = new URL(request.url ?? "", "http://x");
    const [page, size] = ["page", "per_page"].map((name) => Number(searchParams.get(name)));
    const answer = (status: number, body: unknown) => response.writeHead(status).end(JSON.stringify(body));
    if (request.headers.authorization !== "Bearer token") return answer(401, "invalid token");
    if (request.method === "GET") {
      const open = this.entries.filter(({ state }) => state === "open");
      return answer(200, open.slice((page - 1) * size, page * size));
    }
    const fields = JSON.parse(text);
    if (request.method === "POST") this.add(fields);
    else Object.assign(this.entries.find(({ id }) => pathname.endsWith(`/${id}`)) ?? {}, fields);
    answer(200, {});
  });

  add(entry: { body: string }, type = "Bot"): void {
    const id = this.entries.length + 1;
    this.entries.push({ id, number: id, state: "open", user: { type }, ...entry });
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, "127.0.0.1", resolve));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close();
  }
}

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
  async function preview({ details = "diff", json = "{}", plan = "the plan", status = 0, jsonStatus = 0, env = {} }) {
    write("details", details);
    write("json", json);
    write("plan", plan);
    const fakePulumi = [
      "#!/bin/sh",
      `echo "$PULUMI_ENABLE_STREAMING_JSON_PREVIEW$*" >>${scratch}/calls`,
      `case "$*" in *--json*) cat ${scratch}/json; echo "second run" >&2; exit ${jsonStatus} ;; esac`,
      `cat ${scratch}/details`,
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
    expect(await preview({ jsonStatus: 255, json: "" })).toBe(255);
    expect(github.entries[0].body).toMatch(/The preview failed.*second run/s);
  });

  test("fails the check and still posts the error if the preview fails", async () => {
    expect(await preview({ status: 255, json: "", details: "no such stack" })).toBe(255);
    expect(github.entries[0].body).toMatch(/The preview failed before.*no such stack/s);
    expect(read("log")).toMatch(/^::stop-commands::(\w+)\nno such stack\n::\1::$/m);
    expect(read("summary")).toContain("no such stack");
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

  test("writes only the run summary for a pull request from a fork", async () => {
    await preview({ env: { PULL_REQUEST: "" } });
    expect(github.entries).toEqual([]);
    expect(read("summary")).toContain("the plan");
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
