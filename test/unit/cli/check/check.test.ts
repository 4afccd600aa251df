import { describe, expect, test } from "vitest";
import { prepareInput } from "../../../../cli/lib/check/input";
import { findProblems } from "../../../../cli/lib/check/problems";
import { targetOfConfig } from "../../../../cli/lib/check/target";
import { checkConfig } from "../../../../stacks/program/config";
import { staticConfig } from "../../../support/fixtures";
import { minimalImage } from "../../../support/shell/minimal-image";
import { shell } from "../../../support/shell/shell";

const result = (name: string, text: string) => ({
  name,
  stdout: `${text}\n== end\n`,
  stderr: "",
  status: 0,
  proxied: false,
});
const problems = (...results) => findProblems(results, { from: 1000, to: 1003 });

describe("the output of the machines", () => {
  test("keeps a fix that has several commands", () => {
    const text =
      "== firewall 1\nerror: blocked\n  expected: open\n  to do: run\n    ufw a\n    ufw b\n== cpu 0\nnote: fine";
    expect(problems(result("a", text))).toEqual([
      {
        machine: "a",
        check: "firewall",
        severity: "error",
        found: "blocked",
        expected: "open",
        fix: "run\n    ufw a\n    ufw b",
      },
    ]);
  });

  test("never counts a crashed, late or incomplete check as passed", () => {
    const found = problems(result("a", "== disk 127\ndf: not found\n== dns 124\n"), {
      ...result("b", ""),
      stdout: "== cpu 0\n",
    });
    expect(found.map(({ machine, check, severity }) => `${machine} ${check} ${severity}`)).toEqual([
      "a disk error",
      "a dns error",
      "b ssh error",
    ]);
  });

  test("gives one warning if the MTUs differ", () => {
    const same = [result("a", "mtu 1500"), result("b", "mtu 1500"), result("lb", "")];
    expect(problems(...same)).toEqual([]);
    expect(problems(...same, result("c", "mtu 9000"))).toMatchObject([{ found: "c has the MTU 9000, but a has 1500" }]);
  });

  test("is compared with the local clock, and empty machine IDs are not duplicates", () => {
    const found = problems(result("a", "machine-id \ntime 1002"), result("b", "machine-id \ntime 900"));
    expect(found).toMatchObject([{ machine: "b", check: "clock", found: expect.stringContaining("100 s behind") }]);
  });
});

describe("the checks on a machine", () => {
  const install = { mode: "packages", registryMirrors: { "ghcr.io": "https://mirror.example.com" } };
  const target = targetOfConfig(checkConfig({ ...staticConfig, cluster: { ...staticConfig.cluster, install } }));
  const files = Object.entries(prepareInput({ ...target, caCertificate: "ours" })(target.machines[0])).map(
    ([name, text]) => [name, `${text}\n`],
  );
  function check(name: string, programs: Record<string, string>, setup = "") {
    const { status, stdout } = shell(`${setup}\n${name} 2>&1`, {
      libraries: ["cli/lib/check/sources", "cli/lib/check/network"],
      input: Object.fromEntries(files),
      programs: { "apt-get": "", ...programs },
      before:
        'ln -s "$SCRIPT_ROOT"/* "$SCRIPT_ROOT/../cli" "$WORK"; SCRIPT_ROOT=$WORK; echo "$there" >"$INPUT/etcd-directory"',
    });
    return summarize(name, status, stdout);
  }
  const summarize = (name: string, status: number | null, stdout: string) =>
    problems(result("cp-1", `== ${name} ${status}\n${stdout}`)).map(({ severity, found }) => `${severity}: ${found}`);

  /** Like `check`, on a machine that lacks these system tools. */
  function checkWithout(tools: string[], name: string, programs: Record<string, string>, setup = "") {
    const machine = minimalImage(tools, programs);
    for (const [file, text] of files) machine.input(file, text);
    const { status, stdout } = machine.run(["cli/lib/check/host", "cli/lib/check/sources"], `${setup}\n${name} 2>&1`);
    return summarize(name, status, stdout).join();
  }
  const curl = '[[ $* == *mirror.example.com* ]] || { echo "curl: (6) no such host" >&2; exit 6; }';

  test.each([
    ["ours", 0],
    ["theirs", 1],
  ])("a holder of the virtual IP whose CA is %s gives %i errors", (ca, errors) => {
    const verify = `while [ "$1" != --cacert ]; do shift; done; grep -qs ${ca} "$2"`;
    const setup = ': >"$INPUT/keepalived.conf"; taken() { keepalived_refuse_taken 192.0.2.10 eth0 eth0; }';
    const ip = '[ "$1" != neighbour ] || echo "$4 lladdr 02:00 REACHABLE"';
    expect(check("taken", { curl: verify, ip, timeout: "exit 1" }, setup)).toHaveLength(errors);
  });

  test("report an unreachable repository with its URL", () => {
    expect(check("sources_check_kubernetes_repository", { curl }).join()).toMatch(
      /^error: .*\/deb\/Release.key: curl: \(6\)/,
    );
  });

  test("report an unreachable registry, unless its mirror responds", () => {
    expect(check("sources_check_registries", { curl })).toEqual([expect.stringMatching(/^error: .*registry\.k8s\.io/)]);
  });

  test("only warn about a repository that cannot be verified before ca-certificates is installed", () => {
    const found = (missing: string[]) =>
      checkWithout(missing, "sources_check_kubernetes_repository", { curl: "exit 77" });
    expect(found(["ca-certificates"])).toMatch(/^warning: .*no CA certificates$/);
    expect(found([])).toMatch(/^error: /);
  });

  test.each([
    ["packages", /^$/],
    ["bundle", /^warning: .*openssl$/],
    ["preinstalled", /^error: .*openssl$/],
  ])("rate a missing openssl in %s mode", (mode, expected) => {
    expect(checkWithout(["openssl"], "host_tools", {}, `INSTALL_MODE=${mode}`)).toMatch(expected);
  });

  test.each([
    ["available", "echo kernel-modules-extra-0:6.12.0", /^$/],
    ["unavailable", "", /^error: .*kernel-modules-extra-6.12.0$/],
    ["in an unreachable repository", "exit 1", /^warning: .*kernel-modules-extra-6.12.0/],
  ])("rate missing kernel modules that are %s", (_, dnf, expected) => {
    const programs = { dnf, rpm: "echo 6.12.0", uname: "echo 6.12.0", modinfo: "exit 1", modprobe: "exit 1" };
    expect(check("host_modules", { ...programs, "systemd-detect-virt": "exit 1" }).join()).toMatch(expected);
  });

  test.each([
    ["stopped", 3, /^warning: /],
    ["running", 0, /^error: .*vrrp_instance db$/],
  ])("report a foreign keepalived that is %s", (_, status, expected) => {
    const setup = "VRRP_CONFIG=$there/conf; echo 'vrrp_instance db {' >$VRRP_CONFIG; touch $INPUT/keepalived.conf";
    expect(check("network_keepalived", { systemctl: `exit ${status}` }, setup).join()).toMatch(expected);
  });

  test.each([
    ["dynamic", "QEMU", /^warning: .*DHCP/],
    ["permanent", "QEMU", /^$/],
    ["dynamic", "Amazon EC2", /^$/],
  ])("rate a %s address on %s", (kind, vendor, expected) => {
    const ip = `[[ $* != *"to ${target.machines[0].address} ${kind}" ]] || echo 2: eth0`;
    const setup = `NETWORK_VENDOR=$there/vendor; echo ${vendor} >$NETWORK_VENDOR`;
    expect(check("network_dhcp", { ip, "systemd-detect-virt": "exit 1" }, setup).join()).toMatch(expected);
  });

  test("warn once about a small disk", () => {
    expect(
      check("host_disk", { df: "[ $1 = -Pk ] || exit 1; echo; echo /dev/sda 9216000 8192000 1024000 90% /" }),
    ).toEqual([expect.stringMatching(/^warning: \/ .* 1000 MiB/)]);
  });

  test.each([
    [900, []],
    [2500, [expect.stringMatching(/^warning: .* 25 ms/)]],
  ])("rate 100 synchronous writes in %i ms", (time, expected) => {
    expect(
      check("host_fsync", { dd: `echo ${time * 1e6} >$there/now`, date: "cat $there/now 2>/dev/null || echo 0" }),
    ).toEqual(expected);
  });
});
