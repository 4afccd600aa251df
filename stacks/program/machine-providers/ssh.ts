import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { hostKeyProblems, loginFieldProblems } from "../../../components/machine-spec/checks";
import type { SshArgs } from "../../../components/machine-spec/machine";
import { isHost } from "../../../components/util/addresses";
import { sshPort } from "../../../components/util/ports";
import { sshKeyProblems } from "../../../components/util/private-key";
import type { Problem } from "../../../components/util/problems";

const text = z.string();

/** The schema of `machines.ssh.proxy`. */
export const proxySchema = z.strictObject({
  host: text,
  user: text.default("root"),
  port: z.int().default(sshPort),
  hostKey: text,
});

/** The SSH keys in the stack configuration. */
export interface SshKeys {
  /**
   * The private SSH key for static machines, in PEM or OpenSSH format. Set it with `pulumi config set --secret`.
   * @default The keys of the SSH agent at `SSH_AUTH_SOCK` are used
   */
  sshPrivateKey?: string;
  /** The passphrase of `sshPrivateKey`, if that key is encrypted. */
  sshPrivateKeyPassphrase?: string;
  /** The private SSH key for the bastion in `machines.ssh.proxy`, if it differs from `sshPrivateKey`. */
  sshProxyPrivateKey?: string;
  /** The passphrase of `sshProxyPrivateKey`, if that key is encrypted. */
  sshProxyPrivateKeyPassphrase?: string;
}

/** Picks only the SSH keys and passphrases from a larger object. */
export function sshKeys(around: SshKeys): SshKeys {
  const { sshPrivateKey, sshPrivateKeyPassphrase, sshProxyPrivateKey, sshProxyPrivateKeyPassphrase } = around;
  return { sshPrivateKey, sshPrivateKeyPassphrase, sshProxyPrivateKey, sshProxyPrivateKeyPassphrase };
}

/** Validates the private keys and their passphrases. */
export function keyProblems(keys: SshKeys): Problem[] {
  return (["sshPrivateKey", "sshProxyPrivateKey"] as const).flatMap((name) => {
    const key = keys[name];
    const path = `${name}Passphrase` as const;
    const passphrase = keys[path];
    if (key !== undefined) return sshKeyProblems(key, passphrase !== undefined, name, path);
    return passphrase === undefined
      ? []
      : [{ path, message: `is set, but ${name} is not; set ${name}, or remove the passphrase` }];
  });
}

/** Converts a key or a passphrase. The Pulumi program marks it as a secret, and the CLI needs the plain text. */
export type WrapKey = (text: string) => pulumi.Input<string>;

/** The bastion's key and passphrase. Falls back to the machines' key. */
export function proxyKey(keys: SshKeys, wrap?: WrapKey): ReturnType<typeof machineKey> {
  const { sshProxyPrivateKey: sshPrivateKey, sshProxyPrivateKeyPassphrase: sshPrivateKeyPassphrase } = keys;
  return machineKey(sshPrivateKey === undefined ? keys : { sshPrivateKey, sshPrivateKeyPassphrase }, wrap);
}

/** The machines' key and passphrase. Without a key, the components use the SSH agent. */
export function machineKey(
  { sshPrivateKey, sshPrivateKeyPassphrase: passphrase }: SshKeys,
  wrap: WrapKey = pulumi.secret,
): Pick<SshArgs, "privateKey" | "privateKeyPassphrase"> {
  if (sshPrivateKey === undefined) return {};
  return {
    privateKey: wrap(sshPrivateKey),
    ...(passphrase === undefined ? {} : { privateKeyPassphrase: wrap(passphrase) }),
  };
}

/** Validates `machines.ssh.proxy`. */
export function proxyProblems(proxy: { host: string; hostKey: string; port: number; user: string }): Problem[] {
  const { host, hostKey } = proxy;
  const path = "machines.ssh.proxy";
  return [
    ...(isHost(host) ? [] : [{ path: `${path}.host`, message: `"${host}" is neither an IP address nor a DNS name` }]),
    ...hostKeyProblems(`${path}.hostKey`, hostKey),
    ...loginFieldProblems(proxy, `${path}.`),
  ];
}
