import { isIP } from "node:net";
import { defaultDataDir, tuningFlags } from "../kubeadm/etcd-flags";
import type { ResolvedEtcd } from "../kubeadm/resolved-options";
import { socketAddress } from "../util/addresses";
import { etcdClientPort, etcdMetricsPort, etcdPeerPort } from "../util/ports";

/** One member of an external etcd. */
export interface EtcdMachine {
  /** The name of both the member and the machine. */
  name: string;
  /** The address at which the other members and the API servers reach this member. */
  address: string;
}

/** The same directory that kubeadm uses for a stacked member. */
const etcdPkiDirectory = "/etc/kubernetes/pki/etcd";

/** The URL at which clients reach a member. */
export function clientUrl({ address }: EtcdMachine): string {
  return `https://${socketAddress(address, etcdClientPort)}`;
}

/**
 * Renders the systemd unit of a member, with the flags that kubeadm uses for a stacked member. The --initial-cluster
 * settings are in an environment file, because they are determined on the machine when it joins. If `machine` is
 * undefined, the unit has only the flags that all members share.
 *
 * Any change to the rendered unit, even to a comment in it, restarts every member.
 */
export function etcdUnit(
  machine: EtcdMachine | undefined,
  options: ResolvedEtcd = {},
  sharedFlags: Record<string, string> = {},
): string {
  const flags = Object.entries({
    ...(machine && memberFlags(machine)),
    ...commonFlags(options.dataDir ?? defaultDataDir),
    ...sharedFlags,
    ...tuningFlags(options),
  })
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([flag, value]) => `  ${word(`--${flag}=${value}`)}`);
  const variables = Object.entries(options.extraEnvs ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `Environment=${quoted(`${name}=${value}`)}\n`);
  return `[Unit]
Description=etcd, the key-value store of Kubernetes
Documentation=https://etcd.io/docs/
Wants=network-online.target
After=network-online.target
# On an empty directory it would come up as another member than it is.
RequiresMountsFor=${options.dataDir ?? defaultDataDir}
StartLimitIntervalSec=0

[Service]
# Ready is a member that is in a quorum; until there is one it waits, and may.
Type=notify
TimeoutStartSec=infinity
EnvironmentFile=-/var/lib/kubeadm-ha/etcd-initial.env
${variables.join("")}# Notes what it was started with, so that a change is told from what runs already.
ExecStartPre=/bin/sh -c 'mkdir -p /run/kubeadm-ha && cat /etc/systemd/system/etcd.service \
"$$(command -v etcd)" | sha256sum >/run/kubeadm-ha/etcd.started'
ExecStart=etcd \\
${flags.join(" \\\n")}
# A member that was removed ends by itself, with success.
Restart=on-failure
RestartSec=1
NoNewPrivileges=yes
CapabilityBoundingSet=
ProtectSystem=full
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
}

function memberFlags(machine: EtcdMachine): Record<string, string> {
  const { name, address } = machine;
  // etcd can bind only to IP addresses. For a DNS name it listens on 0.0.0.0, which already includes the loopback
  // address.
  const listen = isIP(address) > 0 ? address : "0.0.0.0";
  const loopback = listen === address ? [`https://127.0.0.1:${etcdClientPort}`] : [];
  return {
    name,
    "listen-client-urls": [...loopback, `https://${socketAddress(listen, etcdClientPort)}`].join(","),
    "advertise-client-urls": clientUrl(machine),
    "listen-peer-urls": `https://${socketAddress(listen, etcdPeerPort)}`,
    "initial-advertise-peer-urls": `https://${socketAddress(address, etcdPeerPort)}`,
  };
}

function commonFlags(dataDir: string): Record<string, string> {
  const pki = (file: string) => `${etcdPkiDirectory}/${file}`;
  return {
    "data-dir": dataDir,
    "listen-metrics-urls": `http://127.0.0.1:${etcdMetricsPort}`,
    "cert-file": pki("server.crt"),
    "key-file": pki("server.key"),
    "trusted-ca-file": pki("ca.crt"),
    "client-cert-auth": "true",
    "peer-cert-file": pki("peer.crt"),
    "peer-key-file": pki("peer.key"),
    "peer-trusted-ca-file": pki("ca.crt"),
    "peer-client-cert-auth": "true",
    "snapshot-count": "10000",
    "feature-gates": "InitialCorruptCheck=true",
    "watch-progress-notify-interval": "5s",
  };
}

/** Escapes an argument for `ExecStart=`, so that systemd does not interpret specifiers, variables or quotes in it. */
function word(text: string): string {
  const plain = text.replaceAll("%", "%%").replaceAll("$", "$$$$");
  return /^[\w@%+=:,./$[\]-]+$/.test(plain) ? plain : inQuotes(plain);
}

/** Escapes a value for `Environment=`, where systemd does not expand variables. */
function quoted(text: string): string {
  return inQuotes(text.replaceAll("%", "%%"));
}

function inQuotes(text: string): string {
  return `"${text.replaceAll(/(["\\])/g, "\\$1")}"`;
}
