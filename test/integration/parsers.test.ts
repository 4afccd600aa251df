import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { scheduleProblem } from "../../components/backup/schedule";
import { etcdUnit } from "../../components/etcd/unit";
import { proxyUnit } from "../../components/util/proxy";
import { configMap, hook, job, yaml } from "../e2e/addons/manifests";
import { labBundle } from "../support/cluster/programs";
import { filesLike, textOf } from "../support/docs";
import { readable } from "../support/manifests";
import { schedules } from "../support/schedules";
import { shell } from "../support/shell/shell";

// Compares our parsers with the real kubectl and systemd.

let programs: Record<string, string>;
beforeAll(async () => {
  programs = { kubectl: `exec ${join(await labBundle(), "bin/kubectl")} "$@"` };
});

function afterSplit(manifest: string, lines: string): string {
  const { status, stdout, stderr } = shell(`objects_split demo "$INPUT/manifest.yaml" own\n${lines}`, {
    libraries: ["addons/hooks"],
    input: { "manifest.yaml": manifest },
    programs,
  });
  expect(status, stderr).toBe(0);
  return stdout.trim();
}

test.each(readable)("kubectl finds the same objects in %s", (_, text, names) => {
  expect(afterSplit(text, `cut -d' ' -f3 "$OBJECTS_INDEX" | xargs`)).toBe(names);
});

describe("Helm hooks", () => {
  const manifest = yaml(
    configMap("ordinary"),
    hook(job("heavy", ""), "pre-install,pre-upgrade", "10"),
    hook(job("b", ""), " Pre-Install , post-upgrade", "not a number"),
    hook(configMap("a"), "pre-install", "+0"),
    hook(job("light", ""), "pre-install", "-5"),
    hook(job("uninstall", ""), "pre-delete"),
    hook(job("unknown", ""), "pre-install,crd-install"),
  );

  test.each([
    ["pre-install", "light a b heavy"],
    ["post-install", ""],
    ["pre-upgrade", "heavy"],
    ["post-upgrade", "b"],
  ])("%s runs: %s", (event, names) => {
    expect(afterSplit(manifest, `hooks_of ${event} | cut -d' ' -f3 | xargs`)).toBe(names);
  });

  test("the skipped hooks are named", () => {
    expect(afterSplit(manifest, "hooks_report_skipped demo install")).toMatch(
      /warning: .*: Job uninstall \(pre-delete\), Job unknown \(pre-install,crd-install\)$/,
    );
  });
});

describe.skipIf(spawnSync("systemd-analyze", ["--version"]).error)("systemd (needs systemd-analyze)", () => {
  const accepts = (schedule) => spawnSync("systemd-analyze", ["calendar", schedule]).status === 0;

  test("accepts the same schedules as the preview, and every converted cron schedule", () => {
    const all = [...schedules.valid, ...schedules.invalid, ...Object.entries(schedules.cron).flat()];
    expect(all.filter((each) => accepts(each) !== (scheduleProblem(each) === undefined))).toEqual([]);
  });

  const install = (name, text, lines = "") =>
    shell(
      `target=$there/systemd/system/${name}; unit_install "$INPUT/good" "$target"; ${lines} unit_install "$INPUT/new" "$target"`,
      {
        libraries: ["shell/host/unit"],
        input: { good: "[Unit]\n", new: text },
      },
    );

  test.each([
    ["a.timer", "[Timer]\nOnCalendar=0 */6 * * *\n"],
    ["a.service", '[Service]\nExecStart=/bin/a "hunter2\n'],
    ["a.service.d/a.conf", '[Service]\nEnvironment="A=hunter2\n'],
  ])("a broken %s does not replace the working file", (name, text) => {
    const { status, stderr, read } = install(name, text);
    expect([status, read(`systemd/system/${name}`)], stderr).toEqual([1, "[Unit]\n"]);
    expect(stderr).toContain("line 2");
    expect(stderr).not.toContain("hunter2");
  });

  test("our own units are accepted, also with special characters in their settings", () => {
    const special = { A: '50% of "$HOME" \\' };
    const units = [
      etcdUnit({ name: "etcd-1", address: "2001:db8::21" }, { extraArgs: special, extraEnvs: special }),
      proxyUnit({ http: "http://proxy.example.com:3128/%20", noProxy: [".example.com"] }),
      ...filesLike("components/*.service", "components/*.conf").map(textOf),
    ];
    expect(units.map((text) => install("a.service", text).stderr).filter(Boolean)).toEqual([]);
  });

  test("a unit may name a binary that is not installed yet, and a setting of a newer systemd", () => {
    expect(install("a.service", "[Service]\nExecStart=/bin/missing\nNewer=1\n").status).toBe(0);
  });

  test.each(["2020-01-01", "*-02-30", "daily Mars/Olympus"])(
    "the schedule %s is refused on the machine",
    (schedule) => {
      const { status, stderr } = install(
        "a.timer",
        `[Timer]\nOnCalendar=${schedule}\n`,
        'unit_refuse_idle "$INPUT/new" key;',
      );
      expect([status, stderr]).toEqual([1, expect.stringContaining("no next run")]);
    },
  );
});
