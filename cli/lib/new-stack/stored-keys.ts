// Decides whether a new stack may store an SSH private key. Everyone who can decrypt the stack can read that key.

import { docs } from "../../../components/util/manual";
import type { SshKeys } from "../../../stacks/program/machine-providers/ssh";
import type { Connected } from "../login/connect";
import { say } from "../output";
import { confirm, isTerminal } from "../prompt";

type Login = Pick<Connected, "key" | "proxy" | "keyFiles">;

export interface StoredKeys {
  sshKeys: SshKeys;
  /** The files that `sshKeys` came from. */
  keyFiles?: string[];
}

const risk = "Everyone who can decrypt the stack can read such a key, so use a key that opens only this cluster.";
const alternatives = "load the key into an SSH agent with 'ssh-add', or name a key with --identity";

export function sshKeysOf({ key, proxy }: Omit<Login, "keyFiles">): SshKeys {
  const proxyKey = proxy?.privateKey === key.privateKey ? undefined : proxy;
  return {
    sshPrivateKey: key.privateKey,
    sshPrivateKeyPassphrase: key.privateKeyPassphrase,
    sshProxyPrivateKey: proxyKey?.privateKey,
    sshProxyPrivateKeyPassphrase: proxyKey?.privateKeyPassphrase,
  };
}

/** Asks before a key other than `identity` is stored. Without a terminal it only warns, so that scripts keep working. */
export async function approveKeys(login: Login, identity?: string): Promise<StoredKeys> {
  const found = login.keyFiles.filter((file) => file !== identity).join(" and ");
  if (found !== "" && !isTerminal())
    say(`warning: the stack will contain the private key ${found}; to prevent that, ${alternatives}`);
  else if (found !== "" && !(await confirm(`${risk}\nStore the private key ${found} in the stack, encrypted?`)))
    throw new Error(`the SSH key was not stored, and nothing was written; ${alternatives}`);
  return { sshKeys: sshKeysOf(login), keyFiles: login.keyFiles };
}

export function reportStoredKeys({ keyFiles = [] }: StoredKeys, stackFile: string): void {
  if (keyFiles.length === 0) return;
  say(`Stored the private key ${keyFiles.join(" and ")} in ${stackFile}, encrypted.`);
  say(`${risk} See ${docs}/security.md#ssh-keys.`);
}
