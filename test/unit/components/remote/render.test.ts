import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { renderStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { fingerprint, registerGuessableSecret, secretFingerprint } from "../../../../components/util/fingerprint";
import { quote } from "../../../../components/util/shell-words";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { shell } from "../../../support/shell/shell";

const bash = (lines: string, env: Record<string, string> = {}) => shell(lines, { env });

describe("poll", () => {
  test("returns as soon as the command succeeds", () => {
    const dir = mkdtempSync(join(tmpdir(), "poll-"));
    const { status } = bash(`poll 10 "three tries" bash -c 'echo x >>${dir}/n; [ "$(wc -l <${dir}/n)" -ge 3 ]'`);
    expect(status).toBe(0);
    expect(readFileSync(join(dir, "n"), "utf8")).toBe("x\nx\nx\n");
  });

  test("fails at its limit, and reports what it waited for and the last output", () => {
    const { status, stderr } = bash(`poll 1 "the API" bash -c 'echo not ready; exit 1'`);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited 1 s for the API.*not ready/);
  });

  test("prints progress during a long wait", () => {
    const { stderr } = bash(
      `sleep() { SECONDS=$((SECONDS + 4)); }; poll 30 "the API" bash -c 'echo not ready; exit 1'`,
    );
    expect(stderr).toMatch(/^still waiting for the API.*not ready\nerror: waited 32 s for the API.*not ready\n$/);
  });

  test("never waits longer than the step's deadline", () => {
    const start = Date.now();
    const { status, stderr } = bash(`poll 60 "the API" false`, { DEADLINE: "1" });
    expect(status).toBe(1);
    expect(stderr).toBe("error: waited 1 s for the API\n");
    expect(Date.now() - start).toBeLessThan(10_000);
  });
});

test("a step that times out reports its current activity", () => {
  const { status, stderr } = bash(`begin "pulling images"; kill -TERM $$; sleep 1`, { DEADLINE: "9" });
  expect(status).toBe(124);
  expect(stderr).toMatch(/^pulling images\nerror: .*timed out after 9 s while pulling images\n$/);
});

test("a step that times out reports the last output of the current wait, but not of a finished wait", () => {
  const probe = `probe() { if [ -e $1 ]; then kill -TERM $$; else touch $1; echo not ready; return 1; fi; }`;
  const waiting = bash(`${probe}; poll 60 "the API" probe "$(mktemp -u)"`, { DEADLINE: "9" });
  expect(waiting.status).toBe(124);
  expect(waiting.stderr).toMatch(/timed out after 9 s while waiting for the API.*not ready\n/);
  expect(bash(`${probe}; poll 9 "the API" echo finished; kill -TERM $$; sleep 1`).stderr).not.toContain("finished");
});

test("fail prints what was found, what was expected and what to do", () => {
  expect(bash(`fail "a" "b" "c"`)).toMatchObject({
    status: 1,
    stdout: "",
    stderr: "error: a\n  expected: b\n  to do: c\n",
  });
});

describe("write_if_changed", () => {
  test("creates the file with its mode, and reports whether the content or the mode changed", () => {
    const dir = mkdtempSync(join(tmpdir(), "place-"));
    writeFileSync(join(dir, "a"), "secret");
    const { stdout } = bash(
      `cd ${dir}; for i in 1 2; do if write_if_changed a sub/b 0600; then echo changed; else echo same; fi; done; chmod 644 sub/b; write_if_changed a sub/b 0600 && echo changed`,
    );
    expect(stdout).toBe("changed\nsame\nchanged\n");
    expect(statSync(join(dir, "sub/b")).mode & 0o777).toBe(0o600);
    expect(readdirSync(join(dir, "sub"))).toEqual(["b"]);
  });
});

test("a failed write stops the step, even if write_if_changed is called in a condition", () => {
  const dir = mkdtempSync(join(tmpdir(), "place-"));
  writeFileSync(join(dir, "a"), "");
  const { status, stderr } = bash(`if write_if_changed ${dir}/a ${dir}/a/b; then :; fi; echo continued >&2`);
  expect(status).toBe(1);
  expect(stderr).toContain(`error: cannot write ${dir}/a/b on `);
  expect(stderr).not.toContain("continued");
});

test("logged prints the end of the log after a failure, and only the owner can read the log", () => {
  const { status, stderr } = bash(
    `logged step bash -c 'echo one; echo two >&2; exit 7' || { status=$?; stat -c %a "$LOGS/step.log" >&2; exit "$status"; }`,
  );
  expect(status).toBe(7);
  expect(stderr).toContain("  | one\n  | two\n");
  expect(stderr).toMatch(/^600$/m);
});

describe("swap", () => {
  function swap(container: boolean, before: string) {
    const machine = new Elsewhere({ hostname: "echo cp-1", "systemd-detect-virt": `${container}` });
    machine.write("/proc/swaps", "Filename Type\n/swapfile file\n");
    return machine.run(["host/swap"], `${before}; swap_refuse`);
  }

  test("is refused on a machine, and in a container without install.swapInContainers", () => {
    const machine = swap(false, "touch $INPUT/swap-in-containers");
    const container = swap(true, ":");
    for (const { status, stderr } of [machine, container]) {
      expect(status).toBe(1);
      expect(stderr).toMatch(
        /^error: swap .*: \/swapfile\n {2}expected: .*\n {2}to do: .*swapoff -a.*\/etc\/fstab.*\n$/,
      );
    }
    expect(machine.stderr).not.toContain("swapInContainers");
    expect(container.stderr).toMatch(/to do: .*host.*install\.swapInContainers.*failSwapOn/);
  });

  test("is allowed, with a note, in a container with install.swapInContainers", () => {
    const { status, stderr } = swap(true, "touch $INPUT/swap-in-containers");
    expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringMatching(/^note: swap .*host .*cp-1\n$/) });
  });
});

describe("a rendered step", () => {
  const text = (script: string, input: Record<string, string>) =>
    renderStep({
      script: "test/step.sh",
      sources: { ...shellSources("shell/load.sh"), "test/step.sh": script },
      input,
      deadline: 30,
    });

  test("passes arguments and input with special characters to the script unchanged", () => {
    const input = { plain: "a\nb\n", "folder/quotes": `$HOME 'x' "y" \`z\` \\\n`, "no newline": "end" };
    const script = `. "\${BASH_SOURCE[0]%/*}/../shell/load.sh"; printf '%s|' "$@" "$DEADLINE"; cat "$INPUT/plain" "$INPUT/folder/quotes"; stat -c %a "$INPUT/plain"; echo "$INPUT"; cat`;
    const out = execFileSync("bash", ["-s", "--", "one", "two words"], {
      input: text(script, input),
      encoding: "utf8",
      timeout: 20_000,
    });
    const [first, ...rest] = out.trimEnd().split("\n");
    // The 30 s deadline starts when bash begins to read the script, so fewer than 30 s may remain.
    expect(first).toMatch(/^one\|two words\|(30|2\d)\|a$/);
    expect(rest.slice(0, -1)).toEqual(["b", `$HOME 'x' "y" \`z\` \\`, "600"]);
    expect(readdirSync(tmpdir())).not.toContain(rest.at(-1)?.split("/")[2]);
  });

  test("exits with the script's status", () => {
    expect(spawnSync("bash", ["-s"], { input: text("exit 3", {}), timeout: 20_000 }).status).toBe(3);
  });
});

/** Renders `script` as the stdin of a remote Command, with a temporary folder in place of /run/kubeadm-ha. */
function machineStep(script: string, deadline = 30) {
  const run = mkdtempSync(join(tmpdir(), "run-"));
  const sources = { "test/moved.sh": script };
  const remote = { id: "test/step", instanceId: "here" };
  const text = renderStep({ script: "test/moved.sh", sources, input: { word: "in" }, deadline, remote });
  return { text: text.replaceAll("/run/kubeadm-ha", run), folder: join(run, "test-step") };
}

/** Runs `command` while its parent shell holds the lock file `<folder>.lock`. */
function whileLocked(folder: string, command: string, input = "") {
  const script = `exec 8>${folder}.lock; flock 8; ${command} 8>&-`;
  return spawnSync("bash", ["-c", script], { input, encoding: "utf8", timeout: 20_000 });
}

describe("a failed step", () => {
  // DEADLINE is what remains of 30 s, so its exact value depends on the clock.
  const script = `# Header.\nset -u\n# A comment.\n\necho "$LINENO|$#|$*|$((DEADLINE > 10 && DEADLINE <= 30))|\${https_proxy:-}|$(cat "\${0%/*}/../input/word")"; exit 3\n`;
  const options = { encoding: "utf8", timeout: 20_000, env: { ...process.env, https_proxy: "http://proxy" } } as const;

  test.each([[[]], [["", "it's $HOME", "two\nlines"]]])(
    "is rerun with its arguments %j, environment and line numbers",
    (args) => {
      const { text, folder } = machineStep(script);
      const expected = { status: 3, stdout: `5|${args.length}|${args.join(" ")}|1||in\n` };
      expect(spawnSync("bash", ["-s", "--", ...args], { ...options, input: text })).toMatchObject(expected);
      expect(spawnSync("bash", [join(folder, "rerun")], options)).toMatchObject(expected);
    },
  );

  test("is not rerun while Pulumi runs the same step", () => {
    const { text, folder } = machineStep(script, 6);
    spawnSync("bash", ["-s"], { ...options, input: text });
    const { status, stdout, stderr } = whileLocked(folder, `bash ${folder}/rerun`);
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toContain(`(lock ${folder}.lock)`);
  });
});

test("a successful step leaves only its lock file behind", () => {
  const { text, folder } = machineStep("true\n");
  execFileSync("bash", ["-s"], { input: text, timeout: 20_000 });
  expect(readdirSync(join(folder, ".."))).toEqual(["test-step.lock"]);
});

test("a step on a machine does not inherit the environment of the SSH session", () => {
  const { text } = machineStep("env | sort; command -v sh\n");
  const env = {
    PATH: "/usr/bin:/bin",
    https_proxy: "http://proxy:3128",
    LANG: "de_DE.UTF-8",
    BASH_FUNC_x: "() { :; }",
  };
  const out = execFileSync("bash", ["--norc", "-c", "bash -s"], {
    input: text,
    encoding: "utf8",
    timeout: 20_000,
    env,
  });
  const seen = out.split("\n").filter((line) => /^\w+=/.test(line) && !/^(PWD|SHLVL|_|OLDPWD)=/.test(line));
  expect(seen).toEqual([
    expect.stringMatching(/^DEADLINE=(30|2\d)$/),
    "GOGC=400",
    "HOME=/root",
    "LC_ALL=C",
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  ]);
});

test("proxied sets the proxy only for its own command", () => {
  const { status, stdout } = shell(`proxied bash -c 'echo "$HTTP_PROXY"; exit 3' || echo "$? \${HTTP_PROXY:-none}"`, {
    input: { "proxy.env": "export HTTP_PROXY=http://proxy:3128\n" },
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "http://proxy:3128\n3 none\n" });
});

test("a step waits for an earlier run of the same step, and fails at its deadline with the lock's path", () => {
  const { text, folder } = machineStep("true\n", 7);
  const { status, stderr } = whileLocked(folder, "bash -s", text);
  expect(status).toBe(1);
  expect(stderr).toMatch(/^error: waited [1-5] s .*earlier run of test\/moved\.sh .*\(lock /);
});

test("quote adds quotes only to words that the shell would interpret", () => {
  expect(["cp-1", "10.0.0.1:6443", "a b", "it's", ""].map(quote)).toEqual([
    "cp-1",
    "10.0.0.1:6443",
    "'a b'",
    "'it'\\''s'",
    "''",
  ]);
  for (const word of ["$(id)", "a;b", "'", "\n", "*"]) {
    expect(execFileSync("bash", ["-c", `printf %s ${quote(word)}`], { encoding: "utf8" })).toBe(word);
  }
});

test("text that contains a guessable secret gets a different fingerprint, which is slow to brute-force", () => {
  expect(secretFingerprint("login: geheim")).toBe(fingerprint("login: geheim"));
  registerGuessableSecret("geheim");
  const begun = process.cpuUsage().user;
  const slow = secretFingerprint("login: geheim");
  expect(process.cpuUsage().user - begun).toBeGreaterThan(10_000);
  expect(slow).toMatch(/^[0-9a-f]{12}$/);
  expect(slow).not.toBe(fingerprint("login: geheim"));
  expect(secretFingerprint("login: geheim")).toBe(slow);
  expect(secretFingerprint("login: other")).toBe(fingerprint("login: other"));
});

test("a fingerprint depends on the boundaries between its parts", () => {
  expect(fingerprint("ab", "c")).not.toBe(fingerprint("a", "bc"));
});

test("the test clock advances only through sleep, regardless of the caller's environment", () => {
  const lines = "command sleep 1; echo $SECONDS; sleep 0.5; sleep 0.5; echo $SECONDS";
  expect(bash(lines)).toMatchObject({ stdout: "0\n1\n", stderr: "" });
});
