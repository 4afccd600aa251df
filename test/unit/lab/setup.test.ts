import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { LabHome } from "../../support/lab-home";

let home: LabHome;

beforeEach(() => {
  home = new LabHome();
});

describe("the setup's background jobs", () => {
  test("run in parallel, and the setup waits for all of them", () => {
    const script = `mkfifo "$CACHE/pipe"
      send() { echo hello >"$CACHE/pipe"; }; receive() { cat "$CACHE/pipe"; }
      job_start send; job_start receive; jobs_await; echo done`;
    expect(home.bash(script)).toBe("hello\ndone");
  });

  test("report the first failure, and are stopped together with their child processes", () => {
    const script = `mkfifo "$CACHE/pipe"
      slow() { sleep 600 >"$CACHE/pipe"; true; }
      job_start slow; exec 7<"$CACHE/pipe"
      job_start bash -c 'exit 3'
      jobs_await || echo "status $?"
      jobs_stop; cat <&7; echo stopped`;
    expect(home.bash(script)).toBe("status 3\nstopped");
  });
});

describe("lab/substitutes", () => {
  function substitutes(changes: Record<string, string>) {
    const [bundle, pulumi, command, tls] = home
      .bash(
        "echo bundle/$(bundle_key) pulumi/$PULUMI pulumi-home/plugins/resource-{command-v$PULUMI_COMMAND,tls-v$PULUMI_TLS}",
      )
      .split(" ");
    const paths = {
      bundle: `${bundle}/SUBSTITUTES`,
      pulumi: `${pulumi}/.built`,
      command: `${command}/source`,
      tls: `${tls}/source`,
    };
    for (const [name, text] of Object.entries({ bundle: "", command: "vendor\n", tls: "vendor\n", ...changes })) {
      mkdirSync(join(home.cache, paths[name], ".."), { recursive: true });
      writeFileSync(join(home.cache, paths[name]), text);
    }
    return home.script("substitutes");
  }

  test("passes if the lab uses only upstream releases", () => {
    expect(substitutes({})).toMatchObject({ status: 0, stdout: "" });
  });

  test.each([
    [{ tls: "double 0123\n" }, "provider tls"],
    [{ bundle: "container images: assembled by the lab\n" }, "container images"],
    [{ pulumi: "pulumi-language-nodejs-built\n" }, "pulumi-language-nodejs-built"],
  ])("fails and names the substitute: %j", (changes, name) => {
    expect(substitutes(changes)).toMatchObject({ status: 1, stdout: expect.stringContaining(name) });
  });
});
