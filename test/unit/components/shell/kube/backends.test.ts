import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

const file = "/etc/kubeadm-ha/api-proxy/servers.cfg";
const installed = "cp-1 10.0.0.11\ncp-2 10.0.0.12\ncp-3 10.0.0.13\n";
const replaced = "cp-4 10.0.1.14\ncp-2 10.0.0.12\ncp-3 10.0.0.13\n";

/** A worker whose list was installed at the time 100. All API servers are ready, except those in the note `down`. */
function worker() {
  const machine = new Elsewhere({
    openssl: "echo '    commonName = system:node:worker-1'",
    curl: `case $* in *configmaps*) cat $there/allowlist ;; *) ! grep -qFf $there/down <<<"$*" ;; esac`,
    systemctl: '[ "$1" != reload-or-restart ] || [ ! -s $there/broken ]',
  });
  for (const path of ["/var/lib/kubeadm-ha/member", "/run/fence/unused"]) machine.write(path, "");
  machine.write("/etc/kubernetes/kubelet.conf", "    server: https://127.0.0.1:7445\n");
  machine.write("/etc/kubeadm-ha/api-proxy/haproxy.cfg", "");
  machine.note("down", "");
  machine.input("control-planes", installed);
  expect(machine.run(["shell/kube/backends"], 'backends_apply "$INPUT/control-planes" 100').status).toBe(0);
  machine.note("calls", "");
  return machine;
}

const names = (machine: Elsewhere) => machine.content(file).match(/cp-\d/g);
const reloads = (machine: Elsewhere) => machine.read("calls").split("reload-or-restart").length - 1;

/** Runs the timer's function with an allowlist that has this list. */
function follow(machine: Elsewhere, list: string, time: number | string) {
  const data = { "control-planes": list, "control-planes-time": `${time}`, nodes: "" };
  machine.note("allowlist", JSON.stringify({ metadata: { resourceVersion: "1" }, data }));
  const { status, stderr } = machine.run(["shell/membership/fence"], "RUNTIME_DIRECTORY=/run/fence fence_check");
  expect(status, stderr).toBe(0);
}

describe("the timer", () => {
  test("applies a newer list once", () => {
    const machine = worker();
    for (const _ of [1, 2]) follow(machine, replaced, 101);
    expect(names(machine)).toEqual(["cp-4", "cp-2", "cp-3"]);
    expect(reloads(machine)).toBe(1);
  });

  test("does not reload the proxy if only the time is new", () => {
    const machine = worker();
    follow(machine, installed, 101);
    expect(reloads(machine)).toBe(0);
  });

  test.each([
    ["an older list, as from a restored backup", replaced, 99],
    ["a newer list of other machines, although they are ready", "cp-4 10.0.0.1\ncp-5 10.0.0.111\ncp-6 0.0.0.11\n", 101],
    ["an empty list", "", 101],
    ["a list with an invalid time", replaced, "a[$(false)]"],
    ["a list with text that is not an address", `${installed}cp-4 10.0.1.14 backup\n`, 101],
  ])("ignores %s", (_, list, time) => {
    const machine = worker();
    follow(machine, list, time);
    expect(names(machine)).toEqual(["cp-1", "cp-2", "cp-3"]);
    expect(reloads(machine)).toBe(0);
  });

  test("waits until a server of both lists is ready", () => {
    const machine = worker();
    machine.note("down", "10.0.0.12\n10.0.0.13\n");
    follow(machine, replaced, 101);
    expect(names(machine)).toContain("cp-1");
    machine.note("down", "10.0.0.12\n");
    follow(machine, replaced, 101);
    expect(names(machine)).toContain("cp-4");
  });

  test("repeats a reload that has failed", () => {
    const machine = worker();
    machine.note("broken", "yes");
    follow(machine, replaced, 101);
    machine.note("broken", "");
    for (const _ of [1, 2]) follow(machine, replaced, 101);
    expect(reloads(machine)).toBe(2);
  });
});

describe("the step for all nodes", () => {
  const update = (machine: Elsewhere) => {
    machine.input("control-planes", "cp-4 fd00::14\n");
    machine.input("pki/ca.crt", "ours\n");
    return machine.step("load-balancer/node-local/update.sh", ["cp-4"]);
  };

  test("applies a list that has no server in common with the installed list", () => {
    const machine = worker();
    expect(update(machine)).toMatchObject({ status: 0, stdout: "" });
    expect(machine.content(file)).toBe("backend control-planes\n  server cp-4 [fd00::14]:6443\n");
  });

  test("only warns about a node of a different cluster, and does not change it", () => {
    const machine = worker();
    machine.write("/etc/kubernetes/pki/ca.crt", "theirs\n");
    expect(update(machine)).toMatchObject({ status: 0, stdout: expect.stringContaining("was not updated") });
    expect(names(machine)).toContain("cp-1");
  });
});

test.each([
  ["a node of a different cluster", "theirs\n", "", "belongs to a different cluster"],
  ["a port that is in use", "ours\n", 'LISTEN 0 1 *:7445 *:* users:(("haproxy",pid=1,fd=3))', "port 7445"],
])("the installation refuses %s before it changes anything", (_, ca, listener, message) => {
  const machine = new Elsewhere({ ss: `echo '${listener}'`, systemctl: "exit 1" });
  machine.write("/etc/kubernetes/pki/ca.crt", ca);
  machine.input("pki/ca.crt", "ours\n");
  const before = machine.files();
  const result = machine.step("load-balancer/node-local/install.sh", []);
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
  expect(machine.files()).toEqual(before);
});
