import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync, unlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { LabHome } from "../../support/lab-home";
import { root } from "../../support/place";
import { run } from "../../support/process";

describe("test/run", () => {
  let home: LabHome;
  let clone: string;
  let since: string;
  const write = (file: string, text: string) => writeFileSync(join(clone, file), text, { mode: 0o755 });
  const started = ({ output }) => [...output.matchAll(/^== (\w+)$/gm)].map((match) => match[1]);
  const keptRuns = () => readdirSync(join(home.cache, "runs"));

  // Create a minimal copy of the repository: the real test/run script and vitest reporter, and three tiny test suites.
  beforeEach(() => {
    home = new LabHome();
    since = "";
    clone = join(home.path, "clone");
    const copied = ["test/run", "test/support/totals.ts", "lab/lib.sh", "lab/versions.sh", "lab/next-release.json"];
    for (const file of [...copied, "components/kubeadm/versions/releases.json", "cli/bundle/contents.txt"])
      cpSync(join(root, file), join(clone, file));
    mkdirSync(join(clone, "test/e2e"));
    symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
    for (const script of ["lab/setup", "lab/env"]) write(script, "#!/bin/sh\n");
    write("vitest.config.mjs", 'export default { test: { globals: true, reporters: ["./test/support/totals.ts"] } };');
    write("test/suites.txt", "good e2e/good\nbad e2e/bad\nhook e2e/hook\n");
    write("test/e2e/good.test.ts", 'test("one", () => {}); test("two", () => {});');
    write("test/e2e/bad.test.ts", 'test("breaks", () => { throw new Error("the reason"); }); test("later", () => {});');
    write("test/e2e/hook.test.ts", 'beforeAll(() => { throw new Error("no cluster"); }); test("never", () => {});');
  });

  async function runTiers(...names: string[]) {
    const env = {
      PATH: `${home.path}/bin:${process.env.PATH}`,
      HOME: home.path,
      XDG_CACHE_HOME: home.path,
      SINCE: since,
    };
    return run([join(clone, "test/run"), ...names], { env, deadline: 110 });
  }

  test("ends with the totals, and keeps no output if the run passes", async () => {
    const { status, output } = await runTiers("good");
    expect(output).toMatch(/\n2 passed, 0 failed\n$/);
    expect({ status, kept: keptRuns() }).toEqual({ status: 0, kept: [] });
  });

  test("stops at the first failing tier, keeps its output, and prints the failure above the totals", async () => {
    const { status, output } = await runTiers("good", "bad", "hook");
    expect(status).toBe(1);
    expect(output).toMatch(/\nFAILED test\/e2e\/bad.test.ts > breaks\n {2}the reason\n2 passed, 1 failed\n$/);
    const kept = join(home.cache, "runs", keptRuns()[0]);
    expect(output).toContain(kept);
    expect(readdirSync(kept)).toEqual(["bad", "failures.txt", "good"]);
  });

  test("counts a failed hook and a failed linter as failures", async () => {
    expect((await runTiers("hook")).output).toMatch(
      /\nFAILED test\/e2e\/hook.test.ts\n {2}no cluster\n0 passed, 1 failed\n$/,
    );
    home.program("npm", "echo bad style; exit 2");
    expect((await runTiers("check", "good")).output).toMatch(/\nFAILED check .*\nbad style\n0 passed, 1 failed\n$/);
  });

  test("the name of a former suite runs the suites that replace it, each once", async () => {
    write("test/suites.txt", "good e2e/good\n  replaces former\nbad e2e/bad\nhook e2e/hook\n  replaces former\n");
    expect(started(await runTiers("good", "former"))).toEqual(["good", "hook"]);
  });

  describe("in a git repository", () => {
    const git = (...args) =>
      execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], {
        cwd: clone,
        encoding: "utf8",
      }).trim();
    const commit = () => {
      git("add", ".");
      git("commit", "--allow-empty", "--no-gpg-sign", "-m", "change");
      return git("rev-parse", "--short=12", "HEAD");
    };
    const all = ["check", "unit", "good", "bad", "hook"];
    const vitest = (onBad) =>
      write(
        "node_modules/.bin/vitest",
        `#!/bin/sh\ncase "$*" in *bad*) ${onBad};; esac\necho 2 0 >"$KUBEADM_HA_RESULTS/totals"\n`,
      );
    let first: string;

    beforeEach(() => {
      home.program("npm", "true");
      unlinkSync(join(clone, "node_modules"));
      mkdirSync(join(clone, "node_modules/.bin"), { recursive: true });
      vitest("true");
      write(".gitignore", "node_modules\n");
      git("init", "--quiet");
      first = commit();
    });

    test("--all continues after the suites that passed, and reports all of them", async () => {
      await runTiers("check", "unit", "good");
      vitest("exit 1");
      const failed = await runTiers("--all");
      expect([failed.status, started(failed)]).toEqual([1, ["bad", "hook"]]);
      expect(failed.output).toContain(`| bad | ${first} | failed |`);
      vitest("true");
      const passed = await runTiers("--all");
      expect([passed.status, started(passed)]).toEqual([0, ["bad"]]);
      expect(passed.output).toContain(`| good | ${first} | passed |`);
      expect(passed.output).toMatch(/\n8 passed, 0 failed\n$/);
    });

    test("--all accepts the passes of earlier commits only with SINCE", async () => {
      await runTiers("check");
      since = commit();
      await runTiers("unit");
      commit();
      expect(started(await runTiers("--all"))).toEqual(["check", "good", "bad", "hook"]);
      since = "";
      expect(started(await runTiers("--all"))).toEqual(["unit"]);
      since = "nothing";
      expect(await runTiers("--all")).toMatchObject({
        status: 1,
        output: expect.stringContaining("SINCE is 'nothing'"),
      });
    });

    test("--all reuses no result for, or from, uncommitted changes", async () => {
      await runTiers("--all");
      write("new.txt", "");
      expect(started(await runTiers("--all"))).toEqual(all);
      unlinkSync(join(clone, "new.txt"));
      expect(started(await runTiers("--all"))).toEqual(all);
    });

    test("--all leaves out a weekly suite, which still runs by its name", async () => {
      write("test/suites.txt", "good e2e/good\n  weekly\nbad e2e/bad\n");
      expect(started(await runTiers("--all"))).toEqual(["check", "unit", "bad"]);
      expect(started(await runTiers("good"))).toEqual(["good"]);
    });

    describe("--since", () => {
      beforeEach(() => {
        for (const path of ["tools", "tsconfig.json", "node_modules/ts-node"])
          symlinkSync(join(root, path), join(clone, path));
        first = commit();
      });

      test("prints and runs the suites that cover a change, even if they passed before it", async () => {
        await runTiers("good");
        write("test/e2e/good.test.ts", "");
        commit();
        // `make e2e SINCE=commit` also exports the variable.
        since = first;
        const selected = await runTiers("--since", first);
        expect([selected.status, started(selected)]).toEqual([0, ["good"]]);
        expect(selected.output).toMatch(/^good {2}test\/e2e\/good.test.ts\n/);
      });

      test("passes if no suite covers the changes", async () => {
        write("notes.md", "");
        expect(await runTiers("--since", first)).toMatchObject({
          status: 0,
          output: expect.stringMatching(/^No suite covers .*\n0 passed, 0 failed\n$/),
        });
      });

      test("fails with one line if the commit does not exist", async () => {
        expect(await runTiers("--since", "nothing")).toMatchObject({
          status: 1,
          output: expect.stringMatching(/^error: SINCE is 'nothing'.*\n$/),
        });
      });
    });
  });

  test.each([[["nothing"]], [[]]])("fails and lists the suites if the arguments are %j", async (names) => {
    const { status, output } = await runTiers(...names);
    expect(status).toBe(1);
    expect(output).toContain("one of: good bad hook");
  });
});
