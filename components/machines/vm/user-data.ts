import { posix } from "node:path";
import { stringify } from "yaml";
import { quote } from "../../util/shell-words";
import { readCloudConfig, templateHeader } from "./cloud-config";
import { type Part, renderMultipart } from "./multipart";

interface BootFile {
  path: string;
  permissions?: string;
  /** Ends with a line break. */
  content: string;
}

/** The cloud-config of the component that creates the machine. A command is a list of words. */
export interface BootSettings {
  user?: Record<string, string>;
  write_files?: BootFile[];
  runcmd?: string[][];
}

/** The settings that cloud-init applies at a machine's first boot. */
export interface FirstBoot {
  hostname: string;
  /** The ECDSA host key for the first login, in OpenSSH format. */
  hostKey: { private: string; public: string };
  /** Lines of authorized_keys. */
  authorizedKeys: string[];
  settings?: BootSettings;
  /** The user's own cloud-config. */
  cloudInit?: string;
}

/**
 * Renders the machine's user data. It installs a pre-generated SSH host key, so even the first connection is
 * verified. It contains no cluster secrets, because anyone who may describe the instance can read its user data.
 * https://docs.cloud-init.io/en/latest/reference/modules.html
 */
export function renderUserData(boot: FirstBoot): string {
  const { cloudInit = "" } = boot;
  const read = readCloudConfig(cloudInit);
  const keys = "keys" in read ? Object.keys(read.keys) : undefined;
  // cloud-init warns of a part that has only comments.
  if (keys?.length === 0 && !templateHeader.test(cloudInit)) return renderConfig(buildConfig(boot));
  // cloud-init skips a whole list because of one invalid entry, so our files and commands get their own parts.
  const { bootcmd, write_files = [], runcmd, manage_etc_hosts, ...own } = buildConfig(boot);
  const defaults = keys?.includes("manage_etc_hosts") ? {} : { manage_etc_hosts };
  const configs = [
    configPart("kubeadm-ha", "cloud-config", renderConfig({ ...own, ...defaults })),
    configPart("cloudInit", templateHeader.test(cloudInit) ? "jinja2" : "cloud-config", cloudInit),
  ];
  // The first part wins, so an empty or invalid list cannot erase our login. A user's own merge rules could, unless
  // there is nothing to merge with yet.
  if (keys?.some((key) => key === "merge_how" || key === "merge_type")) configs.reverse();
  const early = [...write_files.map(renderFile), ...bootcmd.map(renderCommand)];
  return renderMultipart([
    ...configs,
    scriptPart("kubeadm-ha-boot", "cloud-boothook", early),
    ...(runcmd ? [scriptPart("kubeadm-ha-run", "x-shellscript", runcmd.map(renderCommand))] : []),
  ]);
}

const renderConfig = (config: object): string => `#cloud-config\n${stringify(config, { lineWidth: 0 })}`;

/** https://docs.cloud-init.io/en/latest/reference/merging.html */
function configPart(name: string, type: string, text: string): Part {
  const headers = ["Merge-Type: dict(no_replace,recurse_list)+list(append)"];
  return { name, type, headers, text: text.replace(templateHeader, "") };
}

function scriptPart(name: string, type: string, lines: string[]): Part {
  return { name, type, headers: [], text: `#!/bin/sh\n${lines.join("\n")}\n` };
}

const renderCommand = (words: string[]): string => words.map(quote).join(" ");

function renderFile({ path, permissions = "0644", content }: BootFile): string {
  const write = `cat >${path} <<'END_OF_FILE'\n${content}END_OF_FILE`;
  return [`mkdir -p ${posix.dirname(path)}`, write, `chmod ${permissions} ${path}`].join("\n");
}

function buildConfig(boot: FirstBoot): BootSettings & { bootcmd: string[][]; [key: string]: unknown } {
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
