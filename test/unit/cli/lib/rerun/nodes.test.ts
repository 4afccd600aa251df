import { expect, test } from "vitest";
import { correctedNodes, staleTunnels } from "../../../../../cli/lib/rerun/nodes";
import { runningMachine, runOn } from "../../../../support/shell/running-node";

const spec = (name, ...cidrs) => ({ name, cidrs });
const [a, b, c] = ["10.244.1.0/24", "10.244.2.0/24", "10.244.3.0/24"];

test.each([
  ["matching Nodes", [spec("x", a), spec("token", b)], [spec("x", a)], []],
  ["a machine without flannel's bridge", [spec("x", a)], [spec("x")], []],
  ["a machine that was replaced under its name", [spec("x", a)], [spec("x", c)], [spec("x", c)]],
  ["swapped CIDRs", [spec("x", a), spec("y", b)], [spec("x", b), spec("y", a)], [spec("x", b), spec("y", a)]],
  ["a CIDR that a removed Node has", [spec("gone", a), spec("x", b)], [spec("x", a)], [spec("x", a), spec("gone")]],
  ["two machines with one CIDR", [spec("x", a), spec("y", b)], [spec("x", a), spec("y", a)], []],
  ["IPv6 first", [spec("x", "fd00:1::/64", a)], [spec("x", b, "fd00:2::/64")], [spec("x", "fd00:2::/64", b)]],
  [
    "the provider ID of an earlier machine",
    [{ ...spec("x", a), providerId: "old" }, spec("y", b)],
    ["x", "y"].map((name) => ({ ...spec(name), providerId: "new" })),
    [{ ...spec("x", a), providerId: "new" }],
  ],
])("the Nodes to recreate for %s", (_, nodes, machines, expected) => {
  expect(correctedNodes(nodes, machines)).toEqual(expected);
});

const [mac, macV6] = ["82:63:9f:fb:0d:c0", "82:63:9f:fb:0d:c6"];
const backend = (address) => `{"VNI":1,"VtepMAC":"${address}"}`;

test.each([
  ["its own endpoint", `x ${backend(mac)} 192.0.2.1`, [mac, "192.0.2.1"], false],
  ["the MAC address of an earlier machine", `x ${backend("da:6c:ca:16:89:57")} 192.0.2.1`, [mac, "192.0.2.1"], true],
  ["the IP address of an earlier machine", `x ${backend(mac)} 192.0.2.11`, [mac, "192.0.2.1"], true],
  ["no annotations", "x", [mac, "192.0.2.1"], true],
  ["only one of two endpoints", `x ${backend(mac)} null 192.0.2.1`, [mac, "192.0.2.1", macV6, "fd00::1"], true],
  ["a different CNI", "x", [], false],
  ["a different name", "y", [mac, "192.0.2.1"], false],
])("whether to restart flannel for a Node with %s", (_, annotations, tunnel, isStale) => {
  const machine = { ...spec("x"), tunnel };
  expect(staleTunnels(`annotations ${annotations}\n`, [machine])).toEqual(isStale ? [machine] : []);
});

test("a machine reports the endpoints of flannel's tunnels, and of no other", () => {
  const link = (name, address, local) =>
    `3: ${name}: <UP> \\    link/ether ${address} brd ff:ff:ff:ff:ff:ff \\    vxlan id 1 local ${local} dev eth0`;
  const links = [
    link("flannel.1", mac, "192.0.2.1"),
    link("flannel-v6.1", macV6, "fd00::1"),
    link("vxlan0", "da:6c:ca:16:89:57", "192.0.2.9"),
  ];
  const machine = runningMachine("worker", { ip: `[[ $* != *vxlan* ]] || echo '${links.join("\n")}'` });
  machine.write("/run/flannel/subnet.env", "");
  machine.write("/var/lib/kubelet/kubeadm-flags.env", "");
  expect(runOn(machine, "cli/lib/rerun/nodes.sh inspect").stdout).toBe(
    `tunnel ${mac} 192.0.2.1\ntunnel ${macV6} fd00::1\n`,
  );
});

test("restarts flannel on the given Nodes, and keeps the Nodes", () => {
  const machine = runningMachine("control-plane", { kubectl: ":" });
  expect(runOn(machine, "cli/lib/rerun/nodes.sh restart-flannel x y").status).toBe(0);
  expect(machine.read("calls").match(/delete node|spec.nodeName=./g)).toEqual(["spec.nodeName=x", "spec.nodeName=y"]);
});

/** A worker whose flannel has a wrong CIDR, and has overwritten the IPv4 route of the bridge. */
function misroutedWorker() {
  const ip = `case $* in
    *"-4 address"*) echo "4: cni0    inet 10.244.1.1/24 brd 10.244.1.255 scope global cni0" ;;
    *"-6 route"*) printf '%s metric 256\\n' fd00:2::/64 fe80::/64 ;;
  esac`;
  const machine = runningMachine("worker", { ip });
  machine.write("/run/flannel/subnet.env", "FLANNEL_SUBNET=10.244.2.1/24\n");
  return machine;
}

test("a machine gets the route to its own pods back", () => {
  const machine = misroutedWorker();
  expect(runOn(machine, "cli/lib/rerun/nodes.sh reroute").status).toBe(0);
  expect(machine.read("calls")).toContain(`route replace ${a} dev cni0 proto kernel scope link src 10.244.1.1`);
});

test("a machine reports the networks of its bridge, not the subnet file that flannel has rewritten", () => {
  const machine = misroutedWorker();
  machine.write("/var/lib/kubelet/kubeadm-flags.env", 'KUBELET_KUBEADM_ARGS="--v=1 --provider-id=aws:///a/i-1"\n');
  expect(runOn(machine, "cli/lib/rerun/nodes.sh inspect").stdout).toBe(
    `cidr ${a}\ncidr fd00:2::/64\nprovider-id aws:///a/i-1\n`,
  );
});

test("waits for a Node's pod CIDR, and still lists the Nodes if a kubelet never registers", () => {
  const kubectl = `[ -e $there/asked ] && echo "node x  ${a}" || { echo "node x "; : >$there/asked; }`;
  for (const awaited of ["x cidr\n", "x cidr\nbroken\n"]) {
    const machine = runningMachine("control-plane", { kubectl });
    machine.input("awaited", awaited);
    expect(runOn(machine, "cli/lib/rerun/nodes.sh list")).toMatchObject({ status: 0, stdout: `node x  ${a}\n` });
  }
});

test("does not take the annotations of a Node for its pod CIDR", () => {
  const listed = `node x  ${a}\nannotations x 192.0.2.1\n`;
  const machine = runningMachine("control-plane", { kubectl: `printf '${listed}'` });
  machine.input("awaited", "x cidr\n");
  expect(runOn(machine, "cli/lib/rerun/nodes.sh list")).toMatchObject({ status: 0, stdout: listed });
  expect(machine.read("calls").match(/get nodes/g)).toHaveLength(1);
});

function recreate(dryRun: string) {
  const kubectl = `[[ $* != *--dry-run* ]] || { echo '${dryRun}' >&2; exit 1; }`;
  const machine = runningMachine("control-plane", { kubectl });
  machine.input("patches", "x {}\ny {}\n");
  const { status } = runOn(machine, "cli/lib/rerun/nodes.sh recreate");
  const changes = machine.read("calls").match(/delete node x y|(?<==false -f \S*)node-.|spec.nodeName=./g);
  return { status, changes };
}

test("deletes all Nodes before it creates any, and then restarts flannel on them", () => {
  expect(recreate("Error from server (AlreadyExists)")).toEqual({
    status: 0,
    changes: ["delete node x y", "node-x", "node-y", "spec.nodeName=x", "spec.nodeName=y"],
  });
});

test("deletes no Node that a webhook would not let it create", () => {
  expect(recreate("failed calling webhook")).toEqual({ status: 1, changes: null });
});
