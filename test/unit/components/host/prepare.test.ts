import { existsSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { shell } from "../../../support/shell/shell";

/**
 * Runs bash `lines` with the host preparation libraries loaded. Files are written to the temporary directory `$there`,
 * and systemctl only records its calls. `programs` maps the names of more fake binaries to bash code.
 */
function bash(lines: string, programs: Record<string, string> = {}, env: Record<string, string> = {}) {
  return shell(lines, {
    libraries: [
      "shell/host/boot",
      "shell/host/clock",
      "shell/host/packages",
      "shell/software/packages",
      "host/swap",
      "host/kernel",
    ],
    programs: { systemctl: 'echo "systemctl $*" >>"$there/calls"', ...programs },
    env,
    before: `load shell/host/boot; boot_in_container() { return 1; }; write_if_changed() { cp "$1" "$there/\${2##*/}"; }`,
  });
}

describe("swap", () => {
  const fstab = `# /etc/fstab
UUID=1 / ext4 defaults 0 1
UUID=2 none swap sw 0 0
/swapfile\tswap\tswap\tdefaults 0 0
UUID=3 /swap ext4 defaults 0 2
`;
  // Fakes the fstab, swap devices and units, and keeps swap_off from deleting this machine's unit files.
  const machine = `cat >"$there/before" <<'FSTAB'\n${fstab}FSTAB
sed() { command sed "\${@/#\\/etc\\/fstab/$there/before}"; }
rm() { :; }
swap_devices() { [ -e "$there/off" ] || echo /dev/sdb2 /dev/zram0; }
systemctl() { case $1 in
  list-units) echo "dev-zram0.swap loaded active active zram" ;;
  is-enabled) [ "$3" = zramswap ] ;;
  *) echo "$*" >>"$there/calls" ;;
esac; }
`;

  test("is disabled now and for the next boot", () => {
    const { status, stderr, read } = bash(`${machine}swap_off`, { swapoff: 'touch "$there/off"' });
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/disabling swap.* \/dev\/sdb2 \/dev\/zram0\n/);
    expect(read("fstab")).toBe(
      fstab.replace("UUID=2", "# kubeadm-ha: UUID=2").replace("/swapfile", "# kubeadm-ha: /swapfile"),
    );
    expect(read("calls")).toBe("disable --quiet --now zramswap\nmask --quiet dev-zram0.swap\n");
  });

  test("is neither disabled nor refused if the kubelet allows it", () => {
    const { status, read } = bash(`${machine}touch "$INPUT/keep-swap"; swap_refuse; swap_off`, { swapoff: "exit 255" });
    expect([status, read("fstab"), read("calls")]).toEqual([0, "", ""]);
  });

  test("fails the step and leaves fstab unchanged if swapoff fails", () => {
    const { status, stderr, read } = bash(`${machine}swap_off`, { swapoff: "exit 255" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: cannot disable swap /);
    expect(read("fstab")).toBe("");
  });

  test("fails the step in a container, where it belongs to the host", () => {
    const { status, stderr } = bash(`${machine}boot_in_container() { return 0; }; swap_off`, {
      swapoff: 'touch "$there/off"',
    });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: swap is enabled.* \/dev\/sdb2 \/dev\/zram0\n/);
  });
});

describe("the time synchronization check", () => {
  const unsynchronized = { timedatectl: "case $* in *--value) echo no ;; *) echo NTPSynchronized=no ;; esac" };
  const noService = "clock_service() { return 1; }\n";
  const withService = "clock_service() { return 0; }\n";

  test("waits until the clock is synchronized", () => {
    const timedatectl = 'echo x >>"$there/calls"; [ "$(wc -l <"$there/calls")" -gt 4 ] && echo yes || echo no';
    const { status, stderr, read } = bash(`${withService}clock_await ""`, { timedatectl, chronyc: "exit 1" });
    expect(status, stderr).toBe(0);
    expect(read("calls").length).toBeGreaterThan(8);
  });

  test("passes if only chrony reports that the clock is synchronized", () => {
    const chronyc = 'echo "64.2,Normal"';
    expect(bash(`${withService}clock_await ""`, { ...unsynchronized, chronyc }).status).toBe(0);
  });

  test("fails if the clock is not synchronized before the deadline", () => {
    const programs = { ...unsynchronized, chronyc: 'echo "64.2,Not synchronised"' };
    const { status, stderr } = bash(`${withService}clock_await ""`, programs, { DEADLINE: "1" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/error: waited \d+ s for the clock .*synchronized.*timedatectl.*chronyc.*last seen: /);
  });

  test("fails without a time service, unless a service can be installed", () => {
    const programs = { ...unsynchronized, chronyc: '[ -e "$there/calls" ] && echo "64.2,Normal"' };
    const refused = bash(`${noService}clock_await ""`, programs);
    expect(refused.status).toBe(1);
    expect(refused.stderr).toMatch(/error: \S+ has no time synchronization service\n.*systemd-timesyncd.*chrony.*ntpd/);
    const { status, stderr } = bash(`${noService}install() { touch "$there/calls"; }; clock_await install`, programs);
    expect(status, stderr).toBe(0);
  });

  test("is skipped in a container, or if install.timeSync is false", () => {
    const timedatectl = 'touch "$there/calls"';
    for (const lines of ['touch "$INPUT/no-time-sync"', "boot_in_container() { return 0; }"]) {
      const { status, read } = bash(`${noService}${lines}; clock_await ""`, { timedatectl });
      expect([status, read("calls")], lines).toEqual([0, ""]);
    }
  });

  test.each([
    ["apt", "apt-get", "systemd-timesyncd", "systemd-timesyncd"],
    ["dnf", "dnf", "chrony", "chronyd"],
  ])("installs and starts a time service with %s", (manager, program, name, service) => {
    const { status, stderr, read } = bash(`PACKAGES=${manager}; packages_install_clock`, {
      [program]: `echo "${program} $*" >>"$there/calls"`,
      dpkg: "",
    });
    expect(status, stderr).toBe(0);
    const calls = read("calls").trim().split("\n");
    expect(calls.at(-2)).toMatch(new RegExp(`^${program} .*install.* ${name}$`));
    expect(calls.at(-1)).toBe(`systemctl enable --quiet --now ${service}`);
  });
});

describe("kernel settings", () => {
  const programs = { modprobe: 'echo "modprobe $*" >>"$there/calls"' };

  test("are applied now and persist after a reboot", () => {
    const { status, stderr, read } = bash("kernel_settings bundle", {
      ...programs,
      sysctl: 'echo "sysctl $*" >>"$there/calls"',
    });
    expect(status, stderr).toBe(0);
    const bridges = existsSync("/proc/sys/net/bridge/bridge-nf-call-iptables")
      ? "net.bridge.bridge-nf-call-iptables = 1\nnet.bridge.bridge-nf-call-ip6tables = 1\n"
      : "";
    expect(read("90-kubeadm-ha.conf")).toBe(`net.ipv4.ip_forward = 1\n${bridges}`);
    expect(read("kubeadm-ha.conf")).toBe("overlay\nbr_netfilter\n");
    expect(read("calls")).toBe("modprobe -a overlay br_netfilter\nsysctl -q -p /etc/sysctl.d/90-kubeadm-ha.conf\n");
  });

  test("enable IPv6 forwarding on an IPv6 machine, which keeps accepting router advertisements", () => {
    const programs = {
      modprobe: "",
      sysctl: "",
      ip: "echo default via fe80::1 dev lo proto ra metric 1024 expires 1700sec",
    };
    const { status, stderr, read } = bash("touch $INPUT/ipv6; kernel_settings bundle", programs);
    expect(status, stderr).toBe(0);
    expect(read("90-kubeadm-ha.conf").split("\n").slice(-4)).toEqual([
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
    const text = `echo x >>"$there/calls"; [ "$(wc -l <"$there/calls")" -gt 2 ] || { ${locked}; }`;
    const { status, stderr, read } = bash(install, { [program]: text });
    expect(status, stderr).toBe(0);
    expect(stderr.match(/waiting for .*lock: /g)).toHaveLength(1);
    expect(read("calls")).toBe("x\nx\nx\n");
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
  const { status, stderr } = bash(`software_keys_fetch() { echo fetched >&2; }
.() { ID=amzn; }
software_dnf_add_docker https://download.docker.com/linux F`);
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
