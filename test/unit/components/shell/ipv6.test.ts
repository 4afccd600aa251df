import { describe, expect, test } from "vitest";
import { allowlistLine } from "../../../../components/membership/node";
import { shell } from "../../../support/shell/shell";

test("the allowlist for kubelet certificates has both addresses of a dual-stack machine", () => {
  expect(allowlistLine("cp-1", ["10.0.0.11", "10.0.0.11", "2001:db8::11"], [])).toBe("cp-1 10.0.0.11 2001:db8::11\n");
});

test("kube_control_planes prints the first address of a dual-stack Node", () => {
  const kubectl = "printf 'cp-1 2001:db8::11 10.0.0.11\\ncp-2 2001:db8::12 10.0.0.12\\n'";
  const { status, stderr, stdout } = shell("kube_control_planes", {
    libraries: ["shell/kube/api"],
    programs: { kubectl },
  });
  expect(status, stderr).toBe(0);
  expect(stdout).toBe("cp-1 2001:db8::11\ncp-2 2001:db8::12\n");
});

test("kube_control_planes fails and prints nothing if the API request fails", () => {
  const run = shell("kube_control_planes || echo nothing", {
    libraries: ["shell/kube/api"],
    programs: { kubectl: "exit 1" },
  });
  expect(run.stdout).toBe("nothing\n");
});

describe("the endpoint of the local etcd member", () => {
  const endpoints = (manifest: string) => {
    const lines = "MANIFESTS=$there; etcd_ctl member list; etcd_use https://10.0.0.12:2379; etcd_ctl member list";
    const run = shell(lines, {
      libraries: ["shell/etcd/client"],
      before: manifest === "" ? "" : `echo '    - ${manifest}' >"$there/etcd.yaml"`,
      programs: { etcdctl: 'echo "$1"' },
    });
    expect(run.status, run.stderr).toBe(0);
    return run.stdout.split("\n").slice(0, 2);
  };
  const other = "--endpoints=https://10.0.0.12:2379";
  test("is the loopback address in the etcd manifest, which may be ::1", () => {
    expect(endpoints("--listen-client-urls=https://[::1]:2379,https://[2001:db8::11]:2379")).toEqual([
      "--endpoints=https://[::1]:2379",
      other,
    ]);
    expect(endpoints("--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.11:2379")[0]).toBe(
      "--endpoints=https://127.0.0.1:2379",
    );
  });
  test("is also used for the etcd lock", () => {
    const { stdout, stderr } = shell('MANIFESTS=$there; etcd_hold 5; cat "$ETCD_HELD"', {
      libraries: ["shell/etcd/lock"],
      before: `echo '    - --listen-client-urls=https://[::1]:2379,https://[2001:db8::11]:2379' >"$there/etcd.yaml"`,
      programs: { etcdctl: 'echo "$1"' },
    });
    expect(stdout, stderr).toBe("--endpoints=https://[::1]:2379\n");
  });
  test("is 127.0.0.1 if the machine has no etcd manifest", () =>
    expect(endpoints("")).toEqual(["--endpoints=https://127.0.0.1:2379", other]));
});

describe("interface detection for a virtual IP", () => {
  const address = (family: string, of: string) => `case "$*" in
    "-o ${family} address show") echo "2: eth0 inet ${of} scope global"; echo "3: eth1 inet 192.0.2.1/24 scope global" ;;`;
  const find = (virtual: string, own: string, routes: string) =>
    shell(`keepalived_interface ${virtual}`, {
      libraries: ["load-balancer/keepalived"],
      input: { address: own },
      programs: {
        ip: `${address(own.includes(":") ? "-6" : "-4", own.includes(":") ? "2001:db8::8/64" : "10.0.0.8/24")}
    *" route show to match ${virtual} dev eth0") printf '${routes}' ;;
    *) exit 1 ;;
  esac`,
      },
    });
  test.each([
    ["10.0.0.10", "10.0.0.8", "10.0.0.0/24 proto kernel scope link src 10.0.0.8\\ndefault via 10.0.0.1\\n"],
    ["2001:db8::10", "2001:db8::8", "2001:db8::/64 proto kernel metric 256\\ndefault via 2001:db8::1 proto static\\n"],
  ])("puts %s on the interface of %s, which is in the same subnet", (virtual, own, routes) => {
    const { stdout, stderr } = find(virtual, own, routes);
    expect(stdout, stderr).toBe("eth0\n");
  });
  test("fails if the virtual IP is reachable only through a router", () => {
    const { status, stderr } = find("2001:db8:1::10", "2001:db8::8", "default via 2001:db8::1 proto static\\n");
    expect(status).toBe(1);
    expect(stderr).toMatch(/2001:db8:1::10 .*outside .*2001:db8::8 on eth0/);
  });
});
