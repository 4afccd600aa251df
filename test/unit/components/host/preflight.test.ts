import { describe, expect, test } from "vitest";
import { nodeRequirements } from "../../../../components/cluster/requirements";
import { preflightFiles } from "../../../../components/host/host";
import { Elsewhere } from "../../../support/shell/elsewhere";
import { own } from "../../../support/shell/own";
import { shell } from "../../../support/shell/shell";

// test/e2e/first-run.test.ts and vm.test.ts run these checks against the real firewalls and a real kernel.

describe("the addresses of a new machine", () => {
  /** eth1 gets 10.0.1.5 when `ip` is asked for it for the `attempts`-th time. */
  const ip = (attempts: number) => `case "$*" in
    *" to 10.0.0.5" | *"show scope global" | *"dev eth0"*) echo "2: eth0 inet 10.0.0.5/24 scope global eth0" ;;
    *" to 10.0.1.5") echo >>"$there/asked"; [ "$(wc -l <"$there/asked")" -lt ${attempts} ] || echo "3: eth1 inet" ;;
    *link*) printf '%s: <UP> link/ether 02:00:00:00:00:01\\n' "2: eth0" "3: eth1" ;;
  esac`;
  const check = (addresses: string, attempts = 1000) =>
    shell("address_require_local", {
      libraries: ["host/address"],
      input: { name: "cp-1\n", addresses, "ssh-address": "203.0.113.5\n" },
      programs: { ip: ip(attempts), sleep: "" },
    });

  test("are accepted if they are on a network interface", () => {
    expect(check("10.0.0.5\n")).toMatchObject({ status: 0, stderr: "" });
  });

  test("are rejected at once if NAT translates them", () => {
    const { status, stderr } = check("203.0.113.5\n");
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: no network interface of cp-1 .* 203\.0\.113\.5;.* 10\.0\.0\.5\n/);
    expect(stderr).toContain("privateAddress");
  });

  test("may appear late", () => {
    expect(check("10.0.1.5\n", 60)).toMatchObject({ status: 0 });
  });

  test.each(["10.0.1.5", "2001:db8::5"])("are rejected if %s stays missing, with the idle interfaces", (missing) => {
    const { status, stderr } = check(`10.0.0.5\n${missing}\n`);
    expect(status).toBe(1);
    expect(stderr).toMatch(new RegExp(`no network interface of cp-1 .* ${missing};.*have no address \\(eth1\\)`, "s"));
    expect(stderr).not.toContain("privateAddress");
  });
});

describe("a kernel without br_netfilter", () => {
  function settings(input: Record<string, string>) {
    const machine = new Elsewhere({ modprobe: "exit 1" });
    for (const [name, text] of Object.entries(input)) machine.input(name, text);
    return machine.run(["host/kernel"], "kernel_settings bundle");
  }

  test("is rejected with flannel", () => {
    const { status, stderr } = settings({ "flannel-cidrs": "10.244.0.0/16" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/^error: .* cannot load br_netfilter\n.*\n.*update the kernel and reboot/);
  });

  test("is accepted without flannel", () => {
    expect(settings({}).status).toBe(0);
  });
});

describe("the ufw check", () => {
  const policy = "-P INPUT DROP\n-A ufw-before-input -i lo -j ACCEPT\n";
  const allow = (match: string) => `-A ufw-user-input ${match} -j ACCEPT\n`;
  const both = allow("-p tcp -m tcp --dport 10250") + allow("-p udp -m udp --dport 8472");
  const reject = "-A ufw-reject-forward -j REJECT\n";
  function commands(rules: string, status = "active") {
    const result = shell('firewall_require "10250/tcp 8472/udp" 10.244.0.0/16', {
      libraries: ["shell/host/firewall"],
      input: { rules },
      programs: {
        "firewall-cmd": "exit 252",
        ufw: `echo Status: ${status}`,
        iptables: "cat $there/input/rules",
        ip6tables: "",
      },
    });
    const found = result.stderr.match(/(?<=^ {4})ufw .*/gm) ?? [];
    expect(result.status, result.stderr).toBe(found.length === 0 ? 0 : 1);
    return found;
  }

  test.each([
    ["the ports", policy + both],
    ["everything from a subnet", policy + allow("-s 10.0.0.0/24")],
    ["ranges and lists", policy + allow("-p tcp -m multiport --dports 22,10248:10259") + allow("-p udp")],
    ["everything by default", "-P INPUT ACCEPT\n"],
    [
      "routed pod traffic, but rejects other routed traffic",
      `${policy}${both}${reject}-A ufw-user-forward -s 10.244.0.0/16 -j ACCEPT\n`,
    ],
  ])("passes if ufw allows %s", (_, rules) => {
    expect(commands(rules)).toEqual([]);
  });

  test("passes if ufw is inactive", () => {
    expect(commands(policy, "inactive")).toEqual([]);
  });

  test.each([
    ["allows only SSH", policy + allow("-p tcp -m tcp --dport 22"), ["ufw allow 10250/tcp", "ufw allow 8472/udp"]],
    ["allows the wrong protocol", policy + allow("-p tcp -m multiport --dports 8472,10250"), ["ufw allow 8472/udp"]],
    [
      "rejects routed traffic",
      policy + both + reject,
      ["ufw route allow from 10.244.0.0/16", "ufw route allow to 10.244.0.0/16"],
    ],
  ])("fails with the commands to run if ufw %s", (_, rules, missing) => {
    expect(commands(rules)).toEqual(missing);
  });
});

describe("containerd", () => {
  const warning = (version: string, kubernetes: string) =>
    shell(`containerd_warn_unsupported ${kubernetes} packages`, {
      libraries: ["shell/software/containerd"],
      programs: { containerd: `echo containerd github.com/containerd/containerd ${version} abc` },
    });

  test.each([
    ["1.6.20~ds1", "1.35.4"],
    ["1.7.24~ds1", "1.35.4"],
    ["v2.0.7", "1.35.4"],
    ["v2.1.4", "1.35.4"],
    ["1.7.28", "1.36.5"],
    ["v2.1.5", "1.37.2"],
  ])("%s gets a warning with Kubernetes %s", (version, kubernetes) => {
    const { status, stdout } = warning(version, kubernetes);
    expect(status).toBe(0);
    expect(stdout).toContain(`containerd ${/[\d.]+/.exec(version)}, `);
    expect(stdout).toMatch(/warning: .*2\.2\.0\+.*install\.containerd: docker/);
  });

  test.each([
    ["1.7.28", "1.35.4"],
    ["v2.1.5", "1.35.4"],
    ["v2.2.0", "1.36.5"],
    ["v2.10.1", "1.37.2"],
  ])("%s gets no warning with Kubernetes %s", (version, kubernetes) => {
    expect(warning(version, kubernetes)).toMatchObject({ status: 0, stdout: "" });
  });
});

test.each([
  ["shell/kube/api", "kube_ready_at 10.0.0.5"],
  ["shell/kube/api", "kube_curl /readyz"],
  ["shell/etcd/client", "etcd_curl https://10.0.0.5:2379/version"],
])("a readiness check of %s shows curl's error when it times out: %s", (library, check) => {
  const { status, stderr } = shell(`kube_use "$INPUT/conf"; poll 0 "readiness" ${check}`, {
    libraries: ["shell/kube/api", library],
    input: { conf: "server: https://10.0.0.5:6443\n" },
    programs: { curl: "echo 'curl: (77) error setting certificate file' >&2; exit 77" },
  });
  expect(status).toBe(1);
  expect(stderr).toContain("last seen: curl: (77) error setting certificate file");
});

test.each([
  [["ssh-rsa", "ecdsa-sha2-nistp256", "ssh-ed25519"], "ssh-ed25519"],
  [["ssh-rsa", "ssh-ed25519"], "ssh-ed25519"],
  [["ssh-rsa", "ecdsa-sha2-nistp256"], "ecdsa-sha2-nistp256"],
  [["ssh-rsa"], "ssh-rsa"],
])("if sshd has the host keys %j, adopt pins %s", (types, pinned) => {
  const { stdout } = shell(`${own("cli/lib/facts/node.sh", "collect_host_key")}\ncollect_host_key`, {
    programs: { sshd: `printf 'hostkey %s\\n' ${types.join(" ")}`, "ssh-keygen": 'echo "$3 AAAA"' },
  });
  expect(stdout).toBe(`host-key ${pinned} AAAA\n`);
});

describe("the checks that kubeadm would run after the installation", () => {
  const programs = {
    nproc: "echo 1",
    getconf: "echo 4096",
    stat: "echo 1021994",
    ss: `[[ $* != *:2379 ]] || echo 'LISTEN 0 128 *:2379 *:* users:(("etcd",pid=9,fd=7))'`,
  };
  function check(name: string, ignorePreflightErrors: string[], joined = false) {
    const { controlPlane } = nodeRequirements({
      stackedEtcd: true,
      colocated: false,
      options: { ignorePreflightErrors },
    });
    const machine = new Elsewhere(programs);
    for (const [file, text] of Object.entries(preflightFiles([], controlPlane))) machine.input(file, text);
    if (joined) machine.write("/var/lib/kubeadm-ha/member", "");
    return machine.run(["host/preflight"], `preflight_${name}`);
  }

  test.each([
    ["cpu", "numcpu", "1 CPU"],
    ["memory", "Mem", "16 MiB"],
    ["cgroups", "SystemVerification", "cgroup v1"],
    ["ports", "Port-2379", "2379 (etcd)"],
  ])("%s fails on a new machine, unless %s is ignored", (name, ignored, found) => {
    expect(check(name, [])).toMatchObject({ status: 1, stderr: expect.stringContaining(found) });
    const accepted = [check(name, [ignored]), check(name, ["all"]), check(name, [], true)];
    expect(accepted.map(({ status }) => status)).toEqual([0, 0, 0]);
  });
});

test("the firewalld check finds closed ports and CIDRs without a query for each", () => {
  const { stderr, read } = shell(
    'firewall_require "6443/tcp 2379/tcp 2380/tcp 10250/tcp 8472/udp 179/tcp" 10.244.0.0/16,fd00::/56',
    {
      libraries: ["shell/host/firewall"],
      programs: {
        "firewall-cmd": `echo >>$there/calls
        case $* in --get-zone-of*) echo public ;; *--list-ports) echo 179/tcp 2379-2380/tcp 8472/tcp ;; esac`,
        nft: "echo tcp dport 6443 accept",
        ip: "",
        ufw: "",
      },
    },
  );
  expect(stderr).toContain(
    "blocks port 10250/tcp, port 8472/udp, pod traffic (10.244.0.0/16), pod traffic (fd00::/56)\n",
  );
  expect(read("calls").length).toBeLessThan(10);
});
