import { expect, test } from "vitest";
import { Elsewhere } from "../../../support/shell/elsewhere";

const instance = "192.0.2.8 ssh-ed25519 AAAA\n";
const dropIn = (service: string) => `/etc/systemd/system/${service}.service.d/kubeadm-ha.conf`;

/**
 * Creates a fake machine with the HAProxy package's files, and runs bash `lines` on it. Returns the machine and its
 * original file list (`before`).
 */
function machine(lines: string) {
  const there = new Elsewhere();
  there.write("/etc/haproxy/haproxy.cfg", "of the package\n", 0o640);
  there.write("/etc/haproxy/errors/400.http", "of the package\n");
  there.write("/var/log/kubeadm-ha/load-balancer.log", "");
  there.input("instance-id", instance);
  there.input("component", "urn:prod-lb-1\n");
  const before = there.files();
  const text = `for f in haproxy.cfg ca.crt check.sh keepalived.conf haproxy.service.conf; do echo ours >"$INPUT/$f"; done
    printf 'lb-1\\n${instance.trim()}\\n' >"$INPUT/owner"; ${lines}`;
  const { status, stderr } = there.run(["load-balancer/service", "load-balancer/haproxy"], text);
  expect(status, stderr).toBe(0);
  return { there, before };
}

const haproxy = `write_if_changed "$INPUT/owner" "$SERVICE_OWNER"; original_save_enabled haproxy
  reload_configure haproxy "$INPUT/ca.crt" /etc/haproxy/kubernetes-ca.crt
  reload_configure haproxy "$INPUT/haproxy.cfg" /etc/haproxy/haproxy.cfg
  write_if_changed "$INPUT/haproxy.service.conf" "$(service_drop_in haproxy)"
  mkdir -p /var/lib/haproxy; echo x >/var/lib/haproxy/server-state
  mkdir -p /etc/keepalived; write_if_changed "$INPUT/keepalived.conf" /etc/keepalived/keepalived.conf 0600`;

/** The machine's files, without logs. */
const left = (there: Elsewhere) => there.files().filter((file) => !file.startsWith("/var/log/"));
const withoutLogs = (files: string[]) => files.filter((file) => !file.startsWith("/var/log/"));

test("removing a load balancer restores the package's configuration and deletes kubeadm-ha's files", () => {
  const { there, before } = machine(haproxy);
  there.write("/var/lib/kubeadm-ha/haproxy.not-loaded", "");
  for (const _ of ["once", "again"]) {
    const { status, stderr } = there.step("load-balancer/leave.sh", ["lb-1"]);
    expect(status, stderr).toBe(0);
    expect(left(there)).toEqual(withoutLogs(before));
    expect(there.below("/var/lib")).toEqual(["haproxy"]);
    expect(there.below("/etc/systemd")).toEqual([]);
  }
  expect(there.read("calls")).toContain("systemctl disable --now haproxy\n");
});

test("keeps the load balancer running if the machine now has a different name", () => {
  const { there } = machine(haproxy);
  const before = left(there);
  there.write("/var/lib/kubeadm-ha/load-balancer", `lb-2\n${instance}`);
  expect(there.step("load-balancer/leave.sh", ["lb-1"]).stderr).toContain("keeps running");
  expect(left(there)).toEqual(before.map((file) => file.replace("lb-1|", "lb-2|")));
});

test.each([
  ["added", "10.0.0.9\n", []],
  ["removed", "", ["10.0.0.9"]],
])("keeps the load balancer running if a virtual IP was %s", (_, shared, args) => {
  const { there } = machine(haproxy);
  there.write("/var/lib/kubeadm-ha/load-balancer", `lb-1\n${instance}${shared}`);
  const before = left(there);
  expect(there.step("load-balancer/leave.sh", ["lb-1", ...args]).stderr).toContain("keeps running");
  expect(left(there)).toEqual(before);
  expect(there.step("load-balancer/leave.sh", ["lb-1", ...shared.split("\n", 1).filter(Boolean)]).status).toBe(0);
  expect(there.below("/etc/systemd")).toEqual([]);
});

test("deletes the configuration files of an earlier version, which saved no originals to restore", () => {
  const { there } = machine(":");
  there.write("/var/lib/kubeadm-ha/load-balancer", `lb-1\n${instance}`);
  for (const path of [dropIn("haproxy"), dropIn("keepalived"), "/etc/keepalived/keepalived.conf"])
    there.write(path, "ours\n");
  there.write("/etc/keepalived/check.sh", "ours\n");
  there.write("/etc/haproxy/kubernetes-ca.crt", "ours\n");
  const { status, stderr } = there.step("load-balancer/leave.sh", ["lb-1"]);
  expect(status, stderr).toBe(0);
  expect(left(there).filter((file) => !file.startsWith("/proc/"))).toEqual([
    "/etc/haproxy/errors/400.http 644 of the package|",
  ]);
});

test("a component whose CA is rejected does not become the owner, so the real owner can still stop HAProxy", () => {
  const there = new Elsewhere({
    haproxy: ":",
    ss: ":",
    socat: "cat >/dev/null; echo '3 control-planes 1 cp-1 10.0.0.11 2'",
    curl: "exit 60",
  });
  const owner = (component: string) => `lb-1\n${instance}\n${component}\n`;
  there.write("/var/lib/kubeadm-ha/load-balancer", owner("urn:prod-lb-1"));
  there.write("/etc/haproxy/kubernetes-ca.crt", "the cluster's CA\n");
  there.write(dropIn("haproxy"), "ours\n");
  const input = {
    owner: owner("urn:renamed-lb-1"),
    "ca.crt": "a new CA\n",
    "instance-id": instance,
    "no-time-sync": "",
  };
  for (const [file, text] of Object.entries(input)) there.input(file, text);
  expect(there.step("load-balancer/load-balancer.sh", ["haproxy", "cp-1"]).stderr).toContain("different CA");

  there.input("component", "urn:prod-lb-1\n");
  expect(there.step("load-balancer/leave.sh", ["lb-1"]).status).toBe(0);
  expect(there.read("calls")).toContain("systemctl disable --now haproxy\n");
});
