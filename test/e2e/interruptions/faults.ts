import type { Lab } from "../../support/cluster/lab";
import { pause, type Running } from "../../support/process";

/** A failure that a test injects during `pulumi up`. */
export interface Fault {
  /** The name of the fault in the table of results that the test prints. */
  name: string;
  /** Injects the fault into a machine or the Pulumi process. Returns a function that repairs the fault. */
  strike: (lab: Lab, machine: string, up: Running) => Promise<Repair>;
}

type Repair = () => Promise<unknown>;

const nothing: Repair = async () => {};

/** Simulates a crash of the computer that runs Pulumi. */
export const engineKilled: Fault = {
  name: "Pulumi killed",
  strike: async (_, __, up) => {
    up.crash();
    return nothing;
  },
};

/** Kills all SSH sessions on the machine. sshd still accepts new connections. */
export const connectionCut: Fault = {
  name: "SSH sessions killed",
  strike: async (lab, machine) => {
    await lab.on(machine, "pkill -KILL -f '^sshd(-session)?: root' || true");
    return nothing;
  },
};

/** Drops SSH packets until `pulumi up` has exited, so neither side is notified that the connection is lost. */
export const packetsDropped: Fault = {
  name: "SSH packets dropped",
  strike: async (lab, machine) => {
    const rules = (verb: string) =>
      `iptables -w -${verb} INPUT -p tcp --dport 22 -j DROP; iptables -w -${verb} OUTPUT -p tcp --sport 22 -j DROP`;
    await lab.on(machine, rules("I"));
    // Ignore errors, because a reset of the machine may have removed the iptables rules already.
    return () => lab.on(machine, rules("D")).catch(() => {});
  },
};

/** Simulates a short power failure. */
export const machineKilled: Fault = {
  name: "machine killed and restarted",
  strike: async (lab, machine) => {
    await lab.kill(machine);
    await pause(1000);
    await lab.engine("container", "start", lab.container(machine));
    return nothing;
  },
};

/**
 * Simulates a full disk for one directory until `pulumi up` has exited. Lab machines share the host's disk, so this
 * mounts a full tmpfs that holds a copy of the directory. The copy is sparse, so that etcd loses the space that it
 * preallocated for its write-ahead log. Otherwise etcd could keep writing.
 */
export function diskFull(directory: string): Fault {
  const away = "/mnt/full";
  const fill = `used=$(df -k --output=used ${away} | tail -n 1) && mount -o remount,size=$((used))k ${away}`;
  return {
    name: `\`${directory}\` full`,
    strike: async (lab, machine) => {
      await lab.on(
        machine,
        `mkdir -p ${away} ${directory} && mount -t tmpfs -o size=256m,mode=755 tmpfs ${away}
        cp -a --sparse=always ${directory}/. ${away}/ && head -c 4096 /dev/zero >${away}/.filler && ${fill}
        mount --bind ${away} ${directory}`,
      );
      return () =>
        lab.on(
          machine,
          `mount -o remount,size=256m ${away} && umount -l ${directory} && rm -f ${away}/.filler
          cp -a ${away}/. ${directory}/ && umount ${away} && rmdir ${away}`,
        );
    },
  };
}

/** Fills /run, where kubeadm-ha unpacks its scripts. /run is a tmpfs, so it is enough to shrink it. */
export const memoryFull: Fault = {
  name: "`/run` full",
  strike: async (lab, machine) => {
    const size = "used=$(df -k --output=used /run | tail -n 1) && mount -o remount,size=$((used))k /run";
    await lab.on(machine, size);
    return () => lab.on(machine, "mount -o remount,size=50% /run").catch(() => {}); // the machine may be deleted
  },
};
