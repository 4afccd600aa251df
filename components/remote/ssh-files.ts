import { plainHostKey } from "../util/host-key";
import { plainSshKey } from "../util/private-key";

export interface SshLogin {
  host: string;
  port: number;
  user: string;
  /** The server's public host key, on one line. */
  hostKey: string;
  /** If unset, the keys of the SSH agent are used. */
  privateKey?: string;
  privateKeyPassphrase?: string;
}

/** The SSH logins that are needed to reach a machine. */
export interface SshRoute {
  login: SshLogin;
  /** The bastion, if there is one. */
  proxy?: SshLogin;
}

/**
 * The files, by name, with which ssh(1) connects to `machine`, optionally through the bastion `proxy`.
 * Run `ssh -F ssh_config machine` in their directory. ssh then ignores the user's own configuration and key files,
 * and never prompts. It uses the SSH agent only for a login without a private key.
 */
export function sshFiles(machine: SshLogin, proxy?: SshLogin): Record<string, string> {
  const logins = Object.entries({ machine, ...(proxy ? { proxy } : {}) });
  return {
    ssh_config: `${proxy ? "Host machine\n  ProxyJump proxy\n" : ""}${logins.map(hostSection).join("")}Host *
  BatchMode yes
  ConnectTimeout 10
  ServerAliveInterval 5
  IdentitiesOnly yes
  IdentityAgent none
  StrictHostKeyChecking yes
  UserKnownHostsFile known_hosts
  GlobalKnownHostsFile none
  LogLevel ERROR
`,
    known_hosts: logins.map(([name, { hostKey }]) => `${name} ${plainHostKey(hostKey)}\n`).join(""),
    ...Object.fromEntries(logins.flatMap(([name, login]) => keyFiles(name, login))),
  };
}

/** Returns the files for an SSH private key and its passphrase, if any. ssh.sh decrypts the key before it connects. */
function keyFiles(name: string, { privateKey, privateKeyPassphrase: passphrase }: SshLogin): [string, string][] {
  if (privateKey === undefined) return [];
  return [
    [`${name}.key`, plainSshKey(privateKey)],
    ...(passphrase ? [[`${name}.passphrase`, passphrase] as [string, string]] : []),
  ];
}

/** ssh reads the variable when it connects, so a stored command works with a later agent. ssh.sh searches for it. */
const agentSettings = "IdentityAgent SSH_AUTH_SOCK\n  IdentitiesOnly no\n  IdentityFile none";

function hostSection([name, { host, port, user, privateKey }]: [string, SshLogin]): string {
  return `Host ${name}
  HostName ${host}
  Port ${port}
  User ${user}
  HostKeyAlias ${name}
  ${privateKey === undefined ? agentSettings : `IdentityFile ${name}.key`}
`;
}
