import { describe, expect, test } from "vitest";
import { renderRanges } from "../../../../components/cluster/requirements";
import { Elsewhere } from "../../../support/shell/elsewhere";

// test/e2e/sequences/host-accidents.ts causes several of these faults in a cluster.

/** A file whose path is not absolute is an input file. */
function machineWith(files: Record<string, string>, programs = {}) {
  const machine = new Elsewhere({ hostname: "echo cp-1", ...programs });
  for (const [path, text] of Object.entries({ ports: "", role: "worker", "software/way": "packages", ...files }))
    machine[path.startsWith("/") ? "write" : "input"](path, `${text}\n`);
  return machine;
}
const check = (name, files, programs = {}) =>
  machineWith(files, programs).run(["cli/lib/check/network"], `${name} 2>&1`).stdout;

describe("a server inside a CIDR", () => {
  const getent = '[ "$2" = proxy.test ] && echo 10.244.0.9 STREAM';
  function find(server, { isNew = true, options = {}, files = {} } = {}) {
    const ranges = renderRanges({ serviceCidr: "10.96.0.0/12,fd00:0:1::/112", ...options }, isNew);
    return check("preflight_overlaps", { ranges, "/etc/resolv.conf": `nameserver ${server}`, ...files }, { getent });
  }

  test.each(["10.100.0.53", "10.111.255.255", "10.244.9.9", "fd00:0:1::53"])("%s is refused", (server) =>
    expect(find(server)).toMatch(new RegExp(`error: .*Cidr .* name server ${server} `)),
  );
  test.each(["10.112.0.1", "10.96.0.10", "fd00:0:1::1:53", "::1", "fe80::1%eth0"])("%s is accepted", (server) =>
    expect(find(server)).toBe(""),
  );
  test("is found behind systemd-resolved and by its DNS name", () => {
    const options = { install: { proxy: { https: "http://me:secret@proxy.test:3128" } } };
    const files = { "/run/systemd/resolve/resolv.conf": "nameserver 10.100.0.53" };
    expect(find("127.0.0.53", { options, files })).toMatch(/podCidr .* install.proxy.https; serviceCidr .*0.53/);
  });
  test.each([{ isNew: false }, { options: { importedKeys: {} } }, { files: { "/var/lib/kubeadm-ha/member": "" } }])(
    "is only a warning for an existing cluster: %j",
    (cluster) => expect(find("10.100.0.53", cluster)).toContain("warning: serviceCidr"),
  );
});

const off = "net.ipv4.ip_forward = 0";
test.each([
  [{ "/etc/sysctl.d/99-hardening.conf": off }, "99-hardening.conf"],
  [{ "/usr/local/lib/sysctl.d/cis.conf": "-net/ipv4/conf/all/forwarding=0" }, "cis.conf"],
  [{ "/etc/sysctl.conf": off }, "sysctl.conf"],
  [{ "/etc/sysctl.d/10-early.conf": off, "/etc/sysctl.conf": `# ${off}` }, undefined],
  [{ "/usr/local/lib/sysctl.d/99-a.conf": off, "/etc/sysctl.d/99-a.conf": "" }, undefined],
  [{ "/etc/sysctl.d/99-a.conf": off, "/run/sysctl.d/99-b.conf": "net.ipv4.ip_forward=1" }, undefined],
])("of the files %j, %s overrides forwarding", (files, name) =>
  expect(check("host_sysctl", files)).toMatch(name ? `/${name} on cp-1 overrides net.ipv4.ip_forward` : /^$/),
);

test.each([
  ["cpuset cpu io pids", /error: the memory cgroup.*cgroup_enable=memory/s],
  ["cpuset memory pids", /error: the cpu cgroup/],
  ["cpuset cpu io memory pids", /^$/],
])("the cgroup controllers %s", (list, result) => {
  const files = { "kubeadm-checks": "SystemVerification", "/sys/fs/cgroup/cgroup.controllers": list };
  expect(check("preflight_cgroups", files, { stat: "echo 63677270" })).toMatch(result);
});

test("a loopback name server is named, unless the kubelet uses a different file", () => {
  const files = { "/etc/resolv.conf": "nameserver 127.0.0.1" };
  const stopped = { systemctl: "exit 3" };
  expect(check("network_resolver", files, stopped)).toMatch(/^warning: .*127.0.0.1.*kubelet.resolvConf/s);
  expect(check("network_resolver", files)).toBe("");
  expect(check("network_resolver", { ...files, "resolv-conf": "/dev/null" }, stopped)).toBe("");
});

test("a running Docker is named if its containerd would be changed", () => {
  expect(check("host_docker", {})).toMatch(/^warning: Docker is running/);
  expect(check("host_docker", {}, { systemctl: "exit 3" })).toBe("");
  expect(check("host_docker", { "software/way": "preinstalled" })).toBe("");
});

test.each([
  [{}, /^mtu 1450\n$/],
  [{ "flannel-mtu": "1400" }, /^$/],
  [{ "flannel-mtu": "1500" }, /error: .*at most 1450/s],
])("the MTU of the node's interface with %j", (files, result) =>
  expect(check("network_mtu", { address: "10.0.0.1", ...files }, { ip: "echo 2: eth0 mtu 1450 x" })).toMatch(result),
);

test("an existing node keeps the name in its certificate, without a restart or drift", () => {
  const flags = "/var/lib/kubelet/kubeadm-flags.env";
  const machine = machineWith(
    { [flags]: 'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.1"' },
    { openssl: "echo ' commonName = system:node:cp-1'", hostname: "echo cp-1.novalocal" },
  );
  machine.run(["shell/host/baseline"], "baseline_record kubelet");
  for (const _ of [1, 2]) expect(machine.step("rollout/pin.sh", []).status).toBe(0);
  expect(machine.content(flags)).toBe('KUBELET_KUBEADM_ARGS="--hostname-override=cp-1 --node-ip=10.0.0.1"\n');
  expect(machine.run(["shell/host/baseline"], "baseline_drift").stdout).toBe("");
  expect(machine.read("calls")).not.toContain("systemctl");
});
