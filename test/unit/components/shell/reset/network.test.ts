import { expect, test } from "vitest";
import { Elsewhere } from "../../../../support/shell/elsewhere";

/** The output of iptables-save on a node that also runs Docker. */
const saved = (hostPorts: string) => `*filter
:INPUT ACCEPT [0:0]
:KUBE-FIREWALL - [0:0]
-A INPUT -j KUBE-FIREWALL
-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT
-A KUBE-FIREWALL -m conntrack --ctstate INVALID -j DROP
COMMIT
*mangle
:PREROUTING ACCEPT [0:0]
-A PREROUTING -j ACCEPT
COMMIT
*nat
:PREROUTING ACCEPT [0:0]
:CNI-DN-1 - [0:0]
:CNI-DN-2 - [0:0]
:CNI-HOSTPORT-DNAT - [0:0]
:CNI-HOSTPORT-SETMARK - [0:0]
:DOCKER - [0:0]
:FLANNEL-POSTRTG - [0:0]
:KUBE-SERVICES - [0:0]
:KUBE-SVC-ABC - [0:0]
-A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
-A POSTROUTING -m comment --comment "flanneld masq" -j FLANNEL-POSTRTG
-A POSTROUTING -m comment --comment "KUBE-SERVICES -j of somebody else" -j MASQUERADE
-A CNI-DN-1 -p tcp -m tcp --dport 80 -j CNI-HOSTPORT-SETMARK
-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \\"cbr0\\" id: \\"abc\\"" -m multiport --dports 80 -j CNI-DN-1
${hostPorts}-A DOCKER -i docker0 -j RETURN
-A FLANNEL-POSTRTG -s 10.244.0.0/16 -j MASQUERADE
-A KUBE-SERVICES -d 10.96.0.1/32 -p tcp -m comment --comment "default/kubernetes:https" -j KUBE-SVC-ABC
COMMIT
`;
const podman = '-A CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \\"podman\\" id: \\"x\\"" -j CNI-DN-2\n';

const removal = (text: string) => {
  const machine = new Elsewhere();
  machine.input("saved", text);
  const { status, stdout, stderr } = machine.run(["shell/reset/machine"], 'reset_network_removal "$INPUT/saved"');
  expect(status, stderr).toBe(0);
  return stdout;
};

const rules = `*filter
-D INPUT -j KUBE-FIREWALL
-F KUBE-FIREWALL
-X KUBE-FIREWALL
COMMIT
*nat
-D PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
`;
const ours = ["FLANNEL-POSTRTG", "KUBE-SERVICES", "KUBE-SVC-ABC"];

test("deletes the Kubernetes chains and the rules that jump to them, and keeps all other rules", () => {
  const chains = ["CNI-DN-1", "CNI-HOSTPORT-DNAT", "CNI-HOSTPORT-SETMARK", ...ours];
  expect(removal(saved(""))).toBe(`${rules}-D PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
-D POSTROUTING -m comment --comment "flanneld masq" -j FLANNEL-POSTRTG
${chains.map((chain) => `-F ${chain}\n`).join("")}${chains.map((chain) => `-X ${chain}\n`).join("")}COMMIT
`);
});

test("keeps the shared host port chains if Podman also uses them", () => {
  const chains = ["CNI-DN-1", ...ours];
  expect(removal(saved(podman))).toBe(`${rules}-D POSTROUTING -m comment --comment "flanneld masq" -j FLANNEL-POSTRTG
-D CNI-HOSTPORT-DNAT -p tcp -m comment --comment "dnat name: \\"cbr0\\" id: \\"abc\\"" -m multiport --dports 80 -j CNI-DN-1
${chains.map((chain) => `-F ${chain}\n`).join("")}${chains.map((chain) => `-X ${chain}\n`).join("")}COMMIT
`);
});

test("deletes nothing if there are no Kubernetes rules", () => {
  expect(removal("*filter\n:INPUT ACCEPT [0:0]\n-A INPUT -j ACCEPT\nCOMMIT\n")).toBe("");
  expect(removal("")).toBe("");
});

test("deletes only the IPVS services for addresses on kube-ipvs0 and for node ports", () => {
  const machine = new Elsewhere({
    ip: 'echo "5: kube-ipvs0 inet 10.96.0.1/32 scope global kube-ipvs0"',
    ipvsadm:
      '[ "$1" != -Sn ] || printf -- "-A -t %s -s rr\\n-a -t %s -r 10.0.0.1:1 -m -w 1\\n" 10.96.0.1:443 10.96.0.1:443 192.0.2.1:30080 x 192.0.2.1:80 x',
  });
  machine.write("/sys/class/net/kube-ipvs0/ifindex", "5\n");
  expect(machine.run(["shell/reset/machine"], "reset_network_ipvs").status).toBe(0);
  const removed = machine
    .read("calls")
    .split("\n")
    .filter((line) => line.startsWith("ipvsadm -D"));
  expect(removed).toEqual(["ipvsadm -D -t 10.96.0.1:443", "ipvsadm -D -t 192.0.2.1:30080"]);
});

test("deletes only the nftables host port rules of the cluster's pods in the CNI cache", () => {
  const rules = ["ours", "theirs"].map(
    (id, i) => `\\t\\ttcp dport 8${i} dnat to 10.0.0.1:80 comment "${id}" # handle ${i}`,
  );
  const machine = new Elsewhere({
    nft: `case $1 in -a) printf '\\tchain hostports {\\n${rules.join("\\n")}\\n' ;; -f) cat "$2" >>$there/calls ;; esac`,
  });
  machine.write("/var/lib/cni/results/cbr0-ours-eth0", "{}");
  machine.write("/var/lib/cni/results/podman-theirs-eth0", "{}");
  const { status, stderr } = machine.run(["shell/reset/machine"], "reset_network_host_ports");
  expect(status, stderr).toBe(0);
  const removed = machine
    .read("calls")
    .split("\n")
    .filter((line) => line.startsWith("delete"));
  expect(removed).toEqual(["ip", "ip6"].map((family) => `delete rule ${family} cni_hostport hostports handle 0`));
});

test("detaches Cilium's tc programs and deletes its pinned objects, and keeps those of other software", () => {
  const filter = (pref: number, name: string) =>
    `echo filter protocol all pref ${pref} bpf chain 0 handle 0x1 ${name} direct-action`;
  const machine = new Elsewhere({
    ip: '[ "$1" != -o ] || echo "2: eth0@if9: <UP> mtu 1500"',
    tc: `[ "$2 $5" != "show ingress" ] || { ${filter(1, "cil_from_netdev-eth0")}; ${filter(2, "monitor")}; }`,
  });
  for (const path of ["cilium/socketlb/links/cgroup/a", "tc/globals/cilium_lxc", "tc/globals/other"])
    machine.write(`/sys/fs/bpf/${path}`, "");
  machine.write("/etc/cni/net.d/05-cilium.conflist", "");
  expect(machine.run(["shell/reset/machine"], "reset_cni").status).toBe(0);
  expect(machine.read("calls").match(/^tc filter delete.*/gm)).toEqual(["tc filter delete dev eth0 ingress pref 1"]);
  expect(machine.below("sys/fs/bpf")).toEqual(["tc", "tc/globals", "tc/globals/other"]);
});

/** A machine without ipset. ctr lists kube-router's image before more images than a pipe holds. */
function resetSets(run: string) {
  const list = "echo docker.io/cloudnativelabs/kube-router:v2; seq -f example.com/app:%g 20000";
  const machine = new Elsewhere({ ctr: `if [[ $* == *"images list"* ]]; then ${list}; else ${run}; fi` });
  const { status, stdout, stderr } = machine.run(
    ["shell/reset/machine"],
    'command() { [ "$*" != "-v ipset" ] && builtin command "$@"; }; reset_network_sets',
  );
  expect(status, stderr).toBe(0);
  return { calls: machine.read("calls"), printed: stdout + stderr };
}

test("deletes the IP sets with kube-router's image, even if the machine has many other images", () => {
  const { calls, printed } = resetSets("true");
  expect(calls).toMatch(/^ctr .* run .*kube-router:v2 kubeadm-ha-reset .*ipset destroy/m);
  expect(printed).not.toContain("IP sets");
});

test("continues with a note if it cannot delete the IP sets", () => {
  expect(resetSets("false").printed).toContain("IP sets");
});
