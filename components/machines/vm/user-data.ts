import { parse, stringify } from "yaml";
import { isTree, parseYaml } from "../../util/yaml";

/** The settings that cloud-init applies at a machine's first boot. */
export interface FirstBoot {
  hostname: string;
  /** The ECDSA host key for the first login, in OpenSSH format. */
  hostKey: { private: string; public: string };
  /** Lines of authorized_keys. */
  authorizedKeys: string[];
  /** More cloud-config of the component that creates the machine. */
  settings?: Record<string, unknown>;
  /** The user's own cloud-config. */
  cloudInit?: string;
}

/** The keys that the user's cloud-config must not set, because the machine's name and login depend on them. */
const reservedKeys = ["hostname", "preserve_hostname", "ssh_deletekeys", "ssh_keys", "user"];
/** The lists that have both the user's and our entries. */
const extendedKeys = ["bootcmd", "runcmd", "ssh_authorized_keys", "write_files"];

/**
 * Renders the machine's cloud-config. It installs a pre-generated SSH host key, so even the first connection is
 * verified. It contains no cluster secrets, because anyone who may describe the instance can read its user data.
 * https://docs.cloud-init.io/en/latest/reference/modules.html
 */
export function renderUserData(boot: FirstBoot): string {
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
    ...boot.settings,
  };
}

// Start sshd after systemd-user-sessions. Before that, sshd rejects every user except root, and Pulumi does not retry a
// rejected login through a bastion.
const sshAfterLogins = [
  "mkdir -p /etc/systemd/system/ssh.service.d",
  "printf '[Unit]\\nAfter=systemd-user-sessions.service\\n' >/etc/systemd/system/ssh.service.d/kubeadm-ha.conf",
  "systemctl daemon-reload",
].join(" && ");

export function findCloudInitProblem(text: string): string | undefined {
  const parsed = parseYaml(text, { single: true });
  if ("problems" in parsed) return `is not valid YAML${parsed.problems[0]}`;
  const [config] = parsed.documents;
  if (!isTree(config)) return "is not a cloud-config map; to run commands, list them in its key runcmd";
  const reserved = reservedKeys.filter((key) => key in config);
  if (reserved.length > 0) return `sets ${reserved.join(", ")}, which kubeadm-ha manages; remove these keys`;
  const notList = extendedKeys.find((key) => key in config && !Array.isArray(config[key]));
  if (notList !== undefined) return `${notList} is not a list; start each entry with a hyphen`;
  if ("users" in config && ![config.users].flat().includes("default"))
    return 'users omits the user that Pulumi logs in as; add the entry "default"';
  return undefined;
}
