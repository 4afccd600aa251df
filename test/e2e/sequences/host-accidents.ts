// Accidents that an operator notices and undoes at once. Each command follows the advice that it gets.
import { expect } from "vitest";
import { poll } from "../../support/process";
import { type Command, pick } from "../../support/sequences/sequence";
import { startFault, takeSnapshot } from "./faults";
import type { World } from "./world";

function awaitStatus({ project }: World, pattern: RegExp): Promise<string> {
  return poll(`status to match ${pattern}`, 150, async () => {
    const { output } = await project.try("kubeadm-ha status");
    expect(output).toMatch(pattern);
    return output;
  });
}

async function changeHostname({ lab }: World, node: string): Promise<void> {
  const renewed = async () => (await lab.get("-n=kube-node-lease", "lease", node)).spec.renewTime;
  await lab.on(node, `hostname ${node}.novalocal; systemctl stop kubelet`);
  const before = await renewed();
  await lab.on(node, "systemctl start kubelet");
  await poll("the kubelet to renew its Lease", 60, async () => expect(await renewed()).not.toBe(before));
}

async function editCoreDns(world: World): Promise<void> {
  const kubectl = (line: string) => world.lab.kubectl(["-n=kube-system", ...line.split(" ")]);
  const memory = `${200 + world.next()}Mi`;
  const edit = `set resources deployment/coredns --limits=memory=${memory}`;
  await expect(kubectl("rollout restart deployment/coredns")).rejects.toThrow("restart daemonset/coredns-local");
  await expect(kubectl(edit)).rejects.toThrow(/--field-manager=kubeadm-ha.*--rerun dns/);
  await kubectl(`${edit} --field-manager=kubeadm-ha`);
  await world.project.run("kubeadm-ha repair --rerun dns --yes");
  await kubectl("rollout status daemonset/coredns-local");
  expect(await kubectl("get pods -l=k8s-app=kube-dns -o=yaml")).toContain(memory);
  // An upgrade changes the template in this way.
  await world.lab.on(
    world.controlPlanes[0],
    `kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap kubeadm-config \
       -o 'jsonpath={.data.ClusterConfiguration}' >/run/cluster.yaml
     kubeadm init phase addon coredns --config /run/cluster.yaml`,
  );
  expect(await kubectl("get deployment/coredns -o=yaml")).not.toContain(memory);
}

async function loopDns(world: World, node: string): Promise<void> {
  const { lab, project } = world;
  const restart = () =>
    lab.kubectl(["-n=kube-system", "delete", "pod", "-l=k8s-app=kube-dns", `--field-selector=spec.nodeName=${node}`]);
  await lab.on(node, "cp /etc/resolv.conf /root; echo nameserver 127.0.0.1 >/etc/resolv.conf");
  expect((await project.try("kubeadm-ha check")).output).toContain(`${node} (resolver)`);
  await restart();
  await awaitStatus(world, new RegExp(`${node}: .*loopback.*\n.*Loop .*\n.*kubelet.resolvConf`));
  await lab.on(node, "cat /root/resolv.conf >/etc/resolv.conf");
  await restart();
}

async function overrideSysctl({ lab, project }: World, node: string): Promise<void> {
  const file = "/etc/sysctl.d/99-hardening.conf";
  await lab.on(node, `echo net.ipv4.ip_forward = 0 >${file}`);
  for (const command of ["check", "status", "repair"])
    expect((await project.try(`kubeadm-ha ${command}`)).output).toContain(file);
  await lab.on(node, `rm ${file}`);
}

async function deleteNode(world: World, node: string): Promise<void> {
  const { lab, project } = world;
  const role = "node-role.kubernetes.io/control-plane";
  const other = world.controlPlanes.find((name) => name !== node);
  await lab.kubectl(["label", "node", other, `${role}-`]);
  await lab.kubectl(["delete", "node", node]);
  expect(await awaitStatus(world, /no Node object/)).toContain(`${other}: the Node lacks the label ${role}`);
  await project.run("kubeadm-ha repair --yes");
  expect((await lab.get("nodes", `-l=${role}`)).items).toHaveLength(world.controlPlanes.length);
  await project.run("kubeadm-ha repair --rerun network --yes");
}

async function dropLargePackets(world: World, node: string): Promise<void> {
  const { lab, project } = world;
  const mtu = (world.cluster.flannelMtu ?? 1410) - 10;
  // Without this, a virtual link carries several segments as one packet.
  for (const each of world.listed) await lab.on(each, "ip link set flannel.1 gso_max_segs 1");
  const rule = `type filter hook prerouting priority -400; udp dport 8472 meta length gt ${mtu} drop;`;
  await lab.on(node, `nft 'table inet mtu { chain in { ${rule} }; }'`);
  await project.fails("kubeadm-ha repair --rerun network --yes", /no full-size packets.*flannelMtu/s);
  project.edit(({ cluster }) => Object.assign(cluster, { flannelMtu: mtu }));
  await world.update();
  await lab.on(node, "nft delete table inet mtu");
}

/** A member panics only if the leader remembers what it had acknowledged, so a follower is reverted. */
async function revertFollower(world: World, chosen: string): Promise<void> {
  const { machines } = JSON.parse((await world.project.try("kubeadm-ha status --json")).stdout);
  const followers = machines.filter(({ etcd }) => etcd === "follower").map(({ name }) => name);
  const node = followers.includes(chosen) ? chosen : followers[0];
  await takeSnapshot(world, node);
  await world.writes.add([world.address(node)]);
  await startFault(world, node, "rolled-back");
  const advice = /run '(kubeadm reset.*?)' on the machine, and then '(.*?)'/;
  const [, reset, rejoin] = advice.exec(await awaitStatus(world, /reverted to a snapshot\n.*tocommit/));
  await world.lab.on(node, reset);
  await world.project.run(rejoin);
  world.faults.delete(node);
  world.snapshot = undefined;
}

const byName = {
  "change-hostname": changeHostname,
  "edit-coredns": editCoreDns,
  "loop-dns": loopDns,
  "override-sysctl": overrideSysctl,
  "delete-node": deleteNode,
  "drop-large-packets": dropLargePackets,
  "revert-follower": revertFollower,
};

export const hostAccidents = Object.entries(byName).map(
  ([name, cause]): Command<World> => ({
    name,
    applies: (world) => world.healthy,
    async run(world, choice) {
      await cause(world, pick(world.controlPlanes, choice));
      await world.awaitHealth();
    },
  }),
);
