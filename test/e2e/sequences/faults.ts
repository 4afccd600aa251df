// Starts and ends the faults of machines.
import { poll } from "../../support/process";
import type { Fault, World } from "./world";

const manifest = "/etc/kubernetes/manifests/etcd.yaml";
const disk = "etc/kubernetes var/lib/kubeadm-ha var/lib/etcd/member";

async function powerOn({ lab }: World, machine: string): Promise<void> {
  await lab.engine("container", "start", lab.container(machine));
  await poll(`${machine} to boot`, 60, () => lab.on(machine, "test -d /run/sshd"));
}

export async function powerCycle(world: World, machine: string): Promise<void> {
  await world.lab.kill(machine);
  await powerOn(world, machine);
}

/** Saves the files that `rolled-back` returns to. etcd is paused, so that the copy is consistent. */
export async function takeSnapshot(world: World, machine: string): Promise<void> {
  const copy = `tar -C / -Scf /root/snapshot.tar ${disk}`;
  await world.lab.on(machine, `pkill -STOP -x etcd; trap 'pkill -CONT -x etcd' EXIT; ${copy}`);
  world.snapshot = machine;
}

const damages = {
  // A member without data can join again, if one of its peers runs.
  deleted: "rm -rf /var/lib/etcd/member",
  corrupt: "dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=64k count=1 conv=notrunc",
};

export async function damageData(world: World, nodes: string[], damage: keyof typeof damages): Promise<void> {
  for (const node of nodes) await world.lab.on(node, `pkill -STOP -x etcd; ${damages[damage]}; pkill -KILL -x etcd`);
  world.etcdDamaged = true;
}

export async function startFault(world: World, machine: string, fault: Fault): Promise<void> {
  const { lab } = world;
  const others = [...world.machines.keys()].filter((name) => name !== machine).map((name) => world.address(name));
  const scripts = {
    "link-down": "ip link set eth0 down",
    // SSH and the backup destination stay reachable.
    partitioned: others.map((address) => `ip route add blackhole ${address}`).join("; "),
    "manifest-moved": `mv ${manifest} /root/; timeout 50 pidwait -x etcd || ! pgrep -x etcd`,
    "rolled-back": `systemctl stop kubelet; pkill -KILL -x etcd; cd /; rm -rf ${disk}; tar -xf /root/snapshot.tar`,
  };
  world.faults.set(machine, fault);
  if (fault === "off") await lab.kill(machine);
  else await lab.on(machine, scripts[fault]);
  if (fault === "rolled-back") await powerCycle(world, machine);
}

export async function endFault(world: World, machine: string): Promise<void> {
  const fault = world.faults.get(machine);
  const scripts = {
    "link-down": `ip link set eth0 up; ip route replace default via ${world.site.local("192.0.2.1")}`,
    partitioned: "ip route flush type blackhole",
    // This follows the advice of `restore`. A removed machine may have been reset, and the API server may have crashed.
    "manifest-moved": `[ ! -f /etc/kubernetes/kubelet.conf ] || mv /root/etcd.yaml ${manifest}
      pkill -KILL -x kube-apiserver || ! pgrep -x kube-apiserver`,
    "rolled-back": "true",
  };
  if (fault === "off") await powerOn(world, machine);
  else await world.lab.on(machine, scripts[fault]);
  world.faults.delete(machine);
}
