import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

const units = ["kubelet.service", "kubeadm-ha-backup.timer", "kubeadm-ha-fence.timer"];
const other = "cp-1 10.0.0.11\n";
const own = "cp-3 192.0.2.13 10.0.0.13\n";

/** The answers of the cluster. By default, cp-3 was removed. */
const removal = { version: 20, nodes: other, removed: own, node: "", peer: "10.0.0.11", failing: "nothing" };

/** The control-plane node cp-3, with the timer that protect.sh installs. */
function controlPlane() {
  const failing = '[[ "$0 $*" != *"$(cat $there/failing)"* ]] || exit 1\n';
  const machine = new Elsewhere({
    ss: "",
    nft: "",
    sleep: "",
    "systemd-analyze": "",
    openssl: "echo '    commonName = system:node:cp-3'",
    ip: '[ "$5" != 10.0.0.13 ] || echo eth0',
    curl: `${failing}cat $there/allowlist`,
    etcdctl: `${failing}echo "a1, started, cp-1, https://$(cat $there/peer):2380, , false"`,
    kubectl: `${failing}case $* in *" get node "*) cat $there/node ;; *) echo 'cp-1 "10.0.0.11"' ;; esac`,
    systemctl: `case $1 in
      is-enabled) [ -e "$there/enabled/\${@: -1}" ] ;;
      is-active) [ -e "$there/enabled/\${@: -1}.service" ] ;;
      enable) touch "$there/enabled/\${@: -1}" ;;
      disable) rm "$there/enabled/\${@: -1}" ;;
    esac`,
  });
  for (const unit of units.slice(0, 2)) machine.note(`enabled/${unit}`, "");
  for (const file of ["/var/lib/kubeadm-ha/member", "/etc/kubernetes/pki/apiserver.crt", "/run/fence/unused"])
    machine.write(file, "");
  for (const limit of ["instances", "watches"]) machine.write(`/proc/sys/fs/inotify/max_user_${limit}`, "9999999\n");
  machine.write("/etc/kubernetes/admin.conf", "    server: https://10.0.0.10:6443\n");
  machine.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "");
  machine.write("/etc/kubernetes/manifests/etcd.yaml", "    - --initial-advertise-peer-urls=https://10.0.0.13:2380\n");
  machine.input("unused", "");
  const { status, stderr } = machine.step("rollout/protect.sh", ["install"]);
  expect(status, stderr).toBe(0);
  return machine;
}

/** Runs the installed service, and returns the units that are enabled afterwards. */
function check(machine: Elsewhere, answers: Partial<typeof removal> = {}) {
  const { version, nodes, removed, ...rest } = { ...removal, ...answers };
  const metadata = { resourceVersion: `${version}`, managedFields: [{ fieldsV1: { "f:nodes": {} } }] };
  machine.note("allowlist", JSON.stringify({ metadata, data: { former: "cp-3\n", nodes, removed } }));
  for (const [name, answer] of Object.entries(rest)) machine.note(name, answer);
  const service = readFileSync(join(machine.root, "etc/systemd/system/kubeadm-ha-fence.service"), "utf8");
  machine.note("start", `${/^ExecStart=(.*)/m.exec(service)?.[1]}\n`);
  const { status, stderr } = machine.run([], 'RUNTIME_DIRECTORY=/run/fence bash "$INPUT/../../start"');
  expect(status, stderr).toBe(0);
  return enabled(machine);
}

const enabled = (machine: Elsewhere) => units.filter((unit) => machine.below("../enabled").includes(unit));

function listed(version = 10) {
  const machine = controlPlane();
  expect(check(machine, { version, nodes: other + own, removed: "" })).toEqual(units);
  return machine;
}

function worker() {
  const machine = listed();
  for (const path of ["admin.conf", "manifests", "pki/apiserver.crt"]) machine.remove(`/etc/kubernetes/${path}`);
  machine.write("/etc/kubernetes/kubelet.conf", "    server: https://10.0.0.10:6443\n");
  return machine;
}

const onlyTimer = ["kubeadm-ha-fence.timer"];

describe("a node stops", () => {
  test("after its removal, deletes nothing, and starts again when it joins", () => {
    const machine = listed();
    const before = machine.files();
    expect(check(machine)).toEqual([]);
    expect(machine.read("calls")).toContain("systemctl stop kubelet.service");
    expect(machine.files()).toEqual(expect.arrayContaining(before));
    expect(machine.run(["shell/membership/fence"], "fence_lift cp-4").status).toBe(0);
    expect(enabled(machine)).toEqual([]);
    expect(machine.run(["shell/membership/fence"], "fence_lift cp-3").status).toBe(0);
    expect(enabled(machine)).toEqual(units);
    expect(check(machine)).toEqual(units);
  });

  test("if it is a worker whose Node belongs to a replacement with the same name", () => {
    expect(check(worker(), { nodes: "cp-3 10.0.0.14\n", node: "Node 10.0.0.14" })).toEqual(onlyTimer);
  });

  test("until a newer allowlist lists it again, if it is a worker", () => {
    const machine = worker();
    const relisted = { nodes: other + own, removed: "" };
    expect([check(machine), check(machine)]).toEqual([onlyTimer, onlyTimer]);
    expect(machine.read("calls").match(/systemctl stop kubelet/g)).toHaveLength(1);
    expect(check(machine, { ...relisted, version: 15 })).toEqual(onlyTimer);
    expect(check(machine, { ...relisted, version: 30 })).toEqual(units);
    expect(machine.read("calls")).toMatch(/ip link delete cni0.*enable --quiet --now kubelet/s);
    expect(check(machine, { version: 40 })).toEqual(onlyTimer);
  });
});

describe("a node keeps running", () => {
  test.each<[string, Partial<typeof removal>]>([
    ["while its Node is being drained", { node: "Node 10.0.0.13" }],
    ["if its Node has no address", { node: "Node " }],
    ["while its etcd member is in the cluster", { peer: "10.0.0.13" }],
    ["if a restored allowlist does not have it yet", { removed: "" }],
    ["if a restored allowlist records its earlier removal", { version: 5 }],
    ["if an earlier machine had its name", { removed: "cp-3 10.0.0.9\n" }],
    ["if an earlier machine had its address", { removed: "cp-9 10.0.0.13\n" }],
    ["if the allowlist cannot be read", { failing: "curl" }],
    ["if its Node cannot be read", { failing: " get node " }],
    ["if the control-plane nodes cannot be listed", { failing: " get nodes " }],
    ["if the etcd members cannot be listed", { failing: "member list" }],
  ])("%s", (_, answers) => {
    expect(check(listed(), answers)).toEqual(units);
  });

  test("if it has never seen an allowlist that lists it", () => {
    expect(check(controlPlane())).toEqual(units);
  });
});
