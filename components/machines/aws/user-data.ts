import { parse, stringify } from "yaml";
import { apiPort, sshPort } from "../../util/ports";

/** The settings that cloud-init applies at a machine's first boot. */
export interface FirstBoot {
  hostname: string;
  /** The SSH host key, in OpenSSH format. */
  hostKey: { private: string; public: string };
  /** Lines of authorized_keys. */
  authorizedKeys: string[];
  /** The etcd volume's ID and the contents of etcd-volume.sh and its unit. Set only on machines that run etcd. */
  etcdVolume?: { id: string; script: string; unit: string };
  /** The user's own cloud-config. */
  cloudInit?: string;
}

/** The keys that the user's cloud-config must not set, because the machine's name and login depend on them. */
export const reservedKeys = ["hostname", "preserve_hostname", "ssh_deletekeys", "ssh_keys", "user"];
/** The lists that have both the user's and our entries. */
export const extendedKeys = ["bootcmd", "runcmd", "ssh_authorized_keys", "write_files"];

const etcdVolumeScript = "/usr/local/lib/kubeadm-ha/etcd-volume.sh";

/**
 * Renders the machine's cloud-config. It installs a pre-generated SSH host key, so even the first connection is
 * verified. It contains no cluster secrets, because anyone who may describe the instance can read its user data.
 * https://docs.cloud-init.io/en/latest/reference/modules.html
 */
export function userData(boot: FirstBoot): string {
  const own = buildConfig(boot);
  if (boot.cloudInit === undefined) return `#cloud-config\n${stringify(own, { lineWidth: 0 })}`;
  // cloud-init reads YAML 1.1, in which `yes` is a boolean and `0644` is octal.
  const added = parse(boot.cloudInit, { version: "1.1" });
  const config = { ...own, ...added };
  // Our commands come last, because cloud-init reports only the exit status of the last command.
  for (const key of extendedKeys) if (key in own && key in added) config[key] = added[key].concat(own[key]);
  return `#cloud-config\n${stringify(config, { lineWidth: 0, version: "1.1" })}`;
}

function buildConfig(boot: FirstBoot): Record<string, unknown> {
  return {
    hostname: boot.hostname,
    preserve_hostname: false,
    manage_etc_hosts: "localhost",
    ssh_deletekeys: true,
    ssh_keys: { ecdsa_private: boot.hostKey.private, ecdsa_public: boot.hostKey.public.trim() },
    ssh_authorized_keys: boot.authorizedKeys.map((key) => key.trim()),
    bootcmd: [["sh", "-c", sshAfterLogins]],
    ...(boot.etcdVolume && {
      write_files: [
        { path: etcdVolumeScript, permissions: "0755", content: boot.etcdVolume.script },
        { path: "/etc/systemd/system/etcd-volume@.service", content: boot.etcdVolume.unit },
      ],
      // cloud-init runs these commands only at the first boot. The systemd unit runs etcd-volume.sh at later boots,
      // in case the machine stopped before the volume was attached.
      runcmd: [
        ["systemctl", "enable", `etcd-volume@${boot.etcdVolume.id}.service`],
        ["bash", etcdVolumeScript, boot.etcdVolume.id],
      ],
    }),
  };
}

// Start sshd after systemd-user-sessions. Before that, sshd rejects every user except root, and Pulumi does not retry a
// rejected login through a bastion.
const sshAfterLogins = [
  "mkdir -p /etc/systemd/system/ssh.service.d",
  "printf '[Unit]\\nAfter=systemd-user-sessions.service\\n' >/etc/systemd/system/ssh.service.d/kubeadm-ha.conf",
  "systemctl daemon-reload",
].join(" && ");

/**
 * The bastion's authorized_keys line. The key may only forward connections to the SSH and API server ports. `restrict`
 * alone would still allow commands, and forwarding to any port would expose the metadata service.
 */
export function forwardingOnly(publicKey: string): string {
  return (
    `restrict,port-forwarding,permitopen="*:${sshPort}",permitopen="*:${apiPort}",command="/usr/sbin/nologin" ` +
    `${publicKey.trim()}`
  );
}
