import { createHash } from "node:crypto";
import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { getArchive } from "../../../../components/remote/archive";
import { cacheArchive } from "../../../../components/remote/archive-cache";
import { renderDeleteStep, renderStep, renderStoredStep } from "../../../../components/remote/render";
import { shellSources } from "../../../../components/remote/sources";
import { stripUnusedHelpers } from "../../../../components/remote/strip";
import { Sandbox } from "../../../support/shell/sandbox";

const folder = "var/lib/kubeadm-ha-scripts";
const step = {
  script: "probe.sh",
  input: { word: "in" },
  deadline: 90,
  remote: { id: "test/probe", instanceId: "here" },
};

/** A machine whose system paths are in a sandbox. Its archive has one more script, which prints and fails on request. */
class Machine extends Sandbox {
  readonly archive = `${this.move(getArchive().text)}
    echo 'cat "\${0%/*}"/input/word; exit "\${1:-0}"' >"$dir"/probe.sh\n`;
  readonly sha256 = createHash("sha256").update(this.archive).digest("hex");
  readonly copy = `${folder}/${this.sha256}`;
  readonly cached = `cache/kubeadm-ha/scripts/${this.sha256}`;

  constructor(programs = {}) {
    super({ ps: "", sleep: "", ssh: "exec bash -s", ...programs });
  }

  runStep(text: string, ...args: string[]) {
    return this.run(["-s", "--", ...args], { input: this.adapt(text), timeout: 30_000 });
  }

  store() {
    expect(this.runScript("remote/store-archive.sh", { archive: this.archive }, this.sha256).status).toBe(0);
  }

  remove() {
    const input = { ssh_config: "", listed: "key", step: this.adapt(renderDeleteStep(step)) };
    return this.runScript("remote/run-on-delete.sh", input, "w-1", "reset it", "command");
  }

  private runScript(script: string, input: Record<string, string>, ...args: string[]) {
    const files = Object.entries(stripUnusedHelpers(shellSources(script)));
    const sources = Object.fromEntries(files.map(([path, text]) => [path, this.move(text)]));
    const env = { XDG_CACHE_HOME: join(this.there, "cache") };
    const text = renderStep({ script, sources, input, deadline: 20 });
    return this.run(["-s", "--", ...args], { input: text, env, timeout: 30_000 });
  }

  private adapt(text: string): string {
    return this.move(text).replace(getArchive().sha256, this.sha256);
  }

  private move(text: string): string {
    return text.replaceAll(/(?<=[ =<])\/(var\/lib|run)\//g, `${this.there}$&`);
  }
}

const faults: [string, (machine: Machine) => void][] = [
  ["missing", () => {}],
  ["truncated", (machine) => machine.write(machine.copy, machine.archive.slice(0, 5000))],
  ["edited", (machine) => machine.write(machine.copy, `echo edited\n${machine.archive}`)],
  ["from a different version", (machine) => machine.write(`${folder}/${"0".repeat(64)}`, "echo other\n")],
];

describe.each(faults)("if the machine's archive is %s", (_, damage) => {
  test("a step runs nothing until the archive is uploaded", () => {
    const machine = new Machine();
    damage(machine);
    const refused = { status: 72, stdout: "", stderr: expect.stringContaining("has no script archive") };
    expect(machine.runStep(renderStoredStep(step))).toMatchObject(refused);
    machine.store();
    expect(machine.runStep(renderStoredStep(step))).toMatchObject({ status: 0, stdout: "in\n", stderr: "" });
    expect([folder, machine.copy].map((path) => statSync(join(machine.there, path)).mode & 0o77)).toEqual([0, 0]);
  });

  test("a delete command fails, unless this computer has an intact copy", () => {
    const machine = new Machine();
    damage(machine);
    const refused = { status: 72, stdout: "", stderr: expect.stringMatching(/w-1 has no script archive.*preview/s) };
    expect(machine.remove()).toMatchObject(refused);
    machine.write(machine.cached, `echo edited\n${machine.archive}`);
    expect(machine.remove()).toMatchObject(refused);
    machine.write(machine.cached, machine.archive);
    expect(machine.remove()).toMatchObject({ status: 0, stdout: "in\n", stderr: "removing w-1\n" });
  });
});

test("a delete command needs only the machine's copy, and an upload keeps the copies of other versions", () => {
  const machine = new Machine();
  machine.write(`${folder}/other`, "");
  machine.store();
  expect(machine.remove()).toMatchObject({ status: 0, stdout: "in\n" });
  expect(readdirSync(join(machine.there, folder)).sort()).toEqual([machine.sha256, "other"]);
});

test("a step waits for an upload that finishes after the step has started", () => {
  const machine = new Machine({ cat: `/bin/cat "$@" || [ ! -d $there/late ] || mv $there/late/var $there` });
  machine.write(`late/${machine.copy}`, machine.archive);
  expect(machine.runStep(renderStoredStep(step))).toMatchObject({ status: 0, stdout: "in\n" });
});

test("steps run on a machine whose disk is full", () => {
  const machine = new Machine({ sync: "[[ $1 != */var/lib/* ]]" });
  machine.store();
  expect(readdirSync(join(machine.there, folder))).toEqual([]);
  expect(machine.runStep(renderStoredStep(step))).toMatchObject({ status: 0, stdout: "in\n" });
});

test("a failed step keeps its files, and can be rerun by hand without the archive", () => {
  const machine = new Machine();
  machine.store();
  const script = "shell/host/neighbour.sh";
  expect(machine.runStep(renderStoredStep({ ...step, installs: [script] }), "3").status).toBe(3);
  expect(machine.read("run/kubeadm-ha/test-probe/input/neighbour.sh")).toBe(shellSources(script)[script]);
  rmSync(join(machine.there, machine.copy));
  const rerun = machine.run([join(machine.there, "run/kubeadm-ha/test-probe/rerun")], { timeout: 30_000 });
  expect(rerun).toMatchObject({ status: 3, stdout: "in\n" });
});

test.each([
  [
    0,
    { status: 1, stdout: "", stderr: expect.stringMatching(/taken over .* is 2, but this stack has takeovers: 0\./) },
  ],
  [2, { status: 0, stdout: "in\n" }],
  [undefined, { status: 0, stdout: "in\n" }],
])("a machine that was taken over twice checks a step with the count %s", (takeovers, result) => {
  const machine = new Machine();
  machine.store();
  machine.write("var/lib/kubeadm-ha/takeovers", "2\n");
  expect(machine.runStep(renderStoredStep({ ...step, takeovers }))).toMatchObject(result);
});

test("the program repairs this computer's copy, and continues if it cannot write one", () => {
  const computer = new Sandbox({});
  const { text, sha256 } = getArchive();
  const file = `kubeadm-ha/scripts/${sha256}`;
  onTestFinished(() => void vi.unstubAllEnvs());
  computer.write(file, "damaged");
  vi.stubEnv("XDG_CACHE_HOME", computer.there);
  cacheArchive();
  expect(computer.read(file) === text).toBe(true);
  vi.stubEnv("XDG_CACHE_HOME", join(computer.there, file));
  expect(cacheArchive).not.toThrow();
});

test("a local script keeps the helpers that it uses directly or indirectly, on their lines", () => {
  const sources = { "main.sh": "require_programs ssh\n", ...shellSources("shell/load.sh") };
  const [before, after] = [sources, stripUnusedHelpers(sources)].map((each) => each["shell/load.sh"].split("\n"));
  const kept = after.filter((line) => /^\w+\(\)/.test(line));
  expect(kept.map((line) => line.split("(")[0])).toEqual(["load", "say", "fail", "last_seen", "require_programs"]);
  expect(kept.map((line) => after.indexOf(line))).toEqual(kept.map((line) => before.indexOf(line)));
});
