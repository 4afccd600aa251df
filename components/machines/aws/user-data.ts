import { splitOptions } from "../../util/authorized-key";
import { apiPort, sshPort } from "../../util/ports";
import { type FirstBoot, renderUserData } from "../vm/user-data";

interface InstanceBoot extends Omit<FirstBoot, "settings"> {
  /** The etcd volume's ID and the contents of etcd-volume.sh and its unit. Set only on machines that run etcd. */
  etcdVolume?: { id: string; script: string; unit: string };
}

const etcdVolumeScript = "/usr/local/lib/kubeadm-ha/etcd-volume.sh";

/** Renders the user data of an EC2 instance. */
export function userData({ etcdVolume, ...boot }: InstanceBoot): string {
  const settings = etcdVolume && {
    write_files: [
      { path: etcdVolumeScript, permissions: "0755", content: etcdVolume.script },
      { path: "/etc/systemd/system/etcd-volume@.service", content: etcdVolume.unit },
    ],
    // cloud-init runs these commands only at the first boot. The systemd unit runs etcd-volume.sh at later boots,
    // in case the machine stopped before the volume was attached.
    runcmd: [
      ["systemctl", "enable", `etcd-volume@${etcdVolume.id}.service`],
      ["bash", etcdVolumeScript, etcdVolume.id],
    ],
  };
  return renderUserData({ ...boot, settings });
}

/**
 * The bastion's authorized_keys line. The key may only forward connections to the SSH and API server ports. `restrict`
 * alone would still allow commands, and forwarding to any port would expose the metadata service.
 */
export function forwardingOnly(publicKey: string): string {
  const { options, key } = splitOptions(publicKey);
  const limits = `restrict,port-forwarding,permitopen="*:${sshPort}",permitopen="*:${apiPort}",command="/usr/sbin/nologin"`;
  return `${options ? `${options},` : ""}${limits} ${key}`;
}
