import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { shell } from "../../../support/shell/shell";

const libraries = [
  "shell/host/boot",
  "shell/host/clock",
  "shell/host/packages",
  "shell/software/packages",
  "host/swap",
  "host/kernel",
];

/**
 * Runs bash `lines` on a fake machine that has these fake binaries and files. The result's `calls` lists the calls of
 * the given binaries, and `content` reads a file of the machine.
 */
function bash(lines: string, programs: Record<string, string> = {}, files: Record<string, string> = {}) {
  const machine = new Elsewhere({ "systemd-detect-virt": "exit 1", sync: "", ...programs });
  for (const [path, text] of Object.entries(files)) machine.write(path, text);
  const { status, stderr } = machine.run(libraries, lines);
  const all = machine.read("calls").replaceAll(machine.root, "").split("\n");
  const calls = (...binaries: string[]) => all.filter((line) => binaries.includes(line.split(" ")[0]));
  return { status, stderr, calls, content: (path: string) => machine.content(path) };
}

const container = { "systemd-detect-virt": "exit 0" };

describe("swap", () => {
  const fstab = `# /etc/fstab
UUID=1 / ext4 defaults 0 1
UUID=2 none swap sw 0 0
/swapfile\tswap\tswap\tdefaults 0 0
UUID=3 /swap ext4 defaults 0 2
`;
  const files = { "/etc/fstab": fstab, "/proc/swaps": "Filename Type\n/dev/sdb2 partition\n/dev/zram0 partition\n" };
  const programs = {
    swapoff: "echo Filename Type >$there/root/proc/swaps",
    systemctl: `case $1 in
      list-units) echo "dev-zram0.swap loaded active active zram" ;;
      is-enabled) [ "$3" = zramswap ] ;;
    esac`,
  };

  test("is disabled now and for the next boot", () => {
    const { status, stderr, calls, content } = bash("swap_off", programs, files);
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/disabling swap.* \/dev\/sdb2 \/dev\/zram0\n/);
    expect(content("/etc/fstab")).toBe(
      fstab.replace("UUID=2", "# kubeadm-ha: UUID=2").replace("/swapfile", "# kubeadm-ha: /swapfile"),
    );
    expect(calls("systemctl", "swapoff").filter((call) => !/is-enabled|list-units/.test(call))).toEqual([
      "systemctl disable --quiet --now zramswap",
      "swapoff -a",
      "systemctl mask --quiet dev-zram0.swap",
    ]);
  });

  test("is neither disabled nor refused if the kubelet allows it", () => {
    const { status, calls, content } = bash('touch "$INPUT/keep-swap"; swap_refuse; swap_off', programs, files);
    expect([status, content("/etc/fstab"), calls("systemctl", "swapoff")]).toEqual([0, fstab, []]);
  });

  test("fails the step and leaves fstab unchanged if swapoff fails", () => {
    const { status, stderr, content } = bash("swap_off", { ...programs, swapoff: "exit 255" }, files);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot disable swap /);
    expect(content("/etc/fstab")).toBe(fstab);
  });

  test("fails the step in a container, where it belongs to the host", () => {
    const { status, stderr } = bash("swap_off", { ...programs, ...container }, files);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: swap is enabled.* \/dev\/sdb2 \/dev\/zram0\n/);
  });
});

describe("the time synchronization check", () => {
  const unsynchronized = { timedatectl: "case $* in *--value) echo no ;; *) echo NTPSynchronized=no ;; esac" };
  const noService = { systemctl: '[ "$1" != is-active ]' };

  test("waits until the clock is synchronized", () => {
    const timedatectl = '[ "$(grep -c ^timedatectl $there/calls)" -gt 4 ] && echo yes || echo no';
    const { status, stderr, calls } = bash('clock_await ""', { timedatectl, chronyc: "exit 1" });
    expect(status, stderr).toBe(0);
    expect(calls("timedatectl").length).toBeGreaterThan(4);
  });

  test("passes if only chrony reports that the clock is synchronized", () => {
    const chronyc = 'echo "64.2,Normal"';
    expect(bash('clock_await ""', { ...unsynchronized, chronyc }).status).toBe(0);
  });

  test("fails if the clock is not synchronized before the deadline", () => {
    const programs = { ...unsynchronized, chronyc: 'echo "64.2,Not synchronised"' };
    const { status, stderr } = bash('DEADLINE=1; clock_await ""', programs);
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited \d+ s for the clock .*synchronized.*timedatectl.*chronyc.*last seen: /);
  });

  test("fails without a time service, unless a service can be installed", () => {
    const programs = {
      ...unsynchronized,
      ...noService,
      chronyc: 'grep -q "^systemctl enable" $there/calls && echo "64.2,Normal"',
    };
    const refused = bash('clock_await ""', programs);
    expect(refused.status).toBe(1);
    expect(refused.stderr).toMatch(/error: \S+ has no time synchronization service\n.*systemd-timesyncd.*chrony.*ntpd/);
    const { status, stderr } = bash("clock_await packages_install_clock", programs);
    expect(status, stderr).toBe(0);
  });

  test("is skipped in a container, or if install.timeSync is false", () => {
    const programs = { ...unsynchronized, ...noService };
    const disabled = bash('touch "$INPUT/no-time-sync"; clock_await ""', programs);
    for (const { status, calls } of [disabled, bash('clock_await ""', { ...programs, ...container })])
      expect([status, calls("timedatectl")]).toEqual([0, []]);
  });

  test.each([
    ["apt", "apt-get", "systemd-timesyncd", "systemd-timesyncd"],
    ["dnf", "dnf", "chrony", "chronyd"],
  ])("installs and starts a time service with %s", (manager, program, name, service) => {
    const result = bash(`PACKAGES=${manager}; packages_install_clock`, { [program]: "" });
    expect(result.status, result.stderr).toBe(0);
    const calls = result.calls(program, "systemctl");
    expect(calls.at(-2)).toMatch(new RegExp(`^${program} .*install.* ${name}$`));
    expect(calls.at(-1)).toBe(`systemctl enable --quiet --now ${service}`);
  });
});

describe("kernel settings", () => {
  const programs = { modprobe: "" };
  const sysctls = "/etc/sysctl.d/90-kubeadm-ha.conf";

  test.each([
    ["with", "net.bridge.bridge-nf-call-iptables = 1\nnet.bridge.bridge-nf-call-ip6tables = 1\n"],
    ["without", ""],
  ])("are applied now and persist after a reboot, %s br_netfilter", (_, bridges) => {
    const files: Record<string, string> = bridges ? { "/proc/sys/net/bridge/bridge-nf-call-iptables": "0\n" } : {};
    const { status, stderr, calls, content } = bash("kernel_settings bundle", programs, files);
    expect(status, stderr).toBe(0);
    expect(content(sysctls)).toBe(`net.ipv4.ip_forward = 1\n${bridges}`);
    expect(content("/etc/modules-load.d/kubeadm-ha.conf")).toBe("overlay\nbr_netfilter\n");
    expect(calls("modprobe", "sysctl")).toEqual(["modprobe -a overlay br_netfilter", `sysctl -q -p ${sysctls}`]);
  });

  test("enable IPv6 forwarding on an IPv6 machine, which keeps accepting router advertisements", () => {
    const ip = "echo default via fe80::1 dev lo proto ra metric 1024 expires 1700sec";
    const files = { "/proc/sys/net/ipv6/conf/all/forwarding": "0\n", "/proc/sys/net/ipv6/conf/lo/accept_ra": "1\n" };
    const { status, stderr, content } = bash("touch $INPUT/ipv6; kernel_settings bundle", { ...programs, ip }, files);
    expect(status, stderr).toBe(0);
    expect(content(sysctls).split("\n").slice(-4)).toEqual([
      "net/ipv6/conf/lo/accept_ra = 2",
      "net.ipv6.conf.all.forwarding = 1",
      "net.ipv6.conf.default.forwarding = 1",
      "",
    ]);
  });

  test("fail the step if sysctl cannot apply them", () => {
    const { status, stderr } = bash("kernel_settings bundle", { ...programs, sysctl: "exit 1" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot apply .*\/etc\/sysctl\.d\/90-kubeadm-ha\.conf/);
  });
});

describe.each([
  ["apt", "apt-get", "echo 'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7'; exit 100"],
  ["dnf", "dnf", "echo 'Failed to obtain the metadata lock: held by process 7'; exit 200"],
  ["dnf", "dnf", "echo 'Transaction failed: Failed to obtain rpm transaction lock.'; exit 1"],
])("an installation with %s", (manager, program, locked) => {
  // The fake `sleep` returns immediately and advances bash's clock by two minutes.
  const install = `PACKAGES=${manager}; sleep() { SECONDS=$((SECONDS + 120)); }; ${manager}_run install x`;

  test("waits while another process holds the package manager's lock", () => {
    const text = `[ "$(grep -c ^${program} $there/calls)" -gt 2 ] || { ${locked}; }`;
    const { status, stderr, calls } = bash(install, { [program]: text });
    expect(status, stderr).toBe(0);
    expect(stderr.match(/waiting for .*lock: /g)).toHaveLength(1);
    expect(calls(program)).toHaveLength(3);
  });

  test("fails if the lock is still held after 600 s", () => {
    const { status, stderr } = bash(install, { [program]: locked });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited 600 s for .*lock: .*lock/);
  });

  test("does not retry after a failure that is unrelated to the lock", () => {
    const { status, stderr } = bash(install, { [program]: "echo 'no space left'; exit 1" });
    expect(status).toBe(1);
    expect(stderr).toBe("  | no space left\n");
  });
});

test("rejects Docker's repository on Amazon Linux, for which Docker has no packages", () => {
  const lines = "software_dnf_add_docker https://docker.test/linux F";
  const { status, stderr, calls } = bash(lines, { curl: "exit 6" }, { "/etc/os-release": "ID=amzn\n" });
  expect(calls("curl")).toEqual([]);
  expect(status).toBe(1);
  expect(stderr).toMatch(/^error: Docker .*no packages .*Amazon Linux/);
});

describe("the DNS check of the API endpoint", () => {
  const resolve = (getent: string) =>
    shell(`sleep() { SECONDS=$((SECONDS + 16)); }; hostname() { echo cp-1; }; resolver_await api.example.com`, {
      libraries: ["host/resolver"],
      programs: { getent },
    });
  test("retries until the name resolves", () => {
    const { status, stderr } = resolve(
      '[ "$*" = "ahosts api.example.com" ] && [ -e "$there/calls" ] || { touch "$there/calls"; exit 2; }',
    );
    expect(status).toBe(0);
    expect(stderr).toMatch(/^resolving api\.example\.com\n$/);
  });
  test("fails with advice if the name does not resolve", () => {
    const { status, stderr } = resolve("exit 2");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: cp-1 cannot resolve api\.example\.com.*cluster\.endpointName/m);
    expect(stderr).toContain("'getent ahosts api.example.com'");
    expect(stderr).toMatch(/to do: .*DNS record.*\/etc\/hosts.*'pulumi up'/);
  });
});
