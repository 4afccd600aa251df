import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs, SshProxyArgs } from "../machine-spec/machine";
import { plainHostKey } from "../util/host-key";
import { memoize } from "../util/memoize";

/**
 * Warns if the `hostKey` of a machine or its bastion is an RSA key. This is not an error, because the key works if sshd
 * enables ssh-rsa. See `SSHConfig` in provider/pkg/provider/remote/connection.go of pulumi/pulumi-command.
 */
export function warnOfRsaHostKeys({ name, ssh }: MachineArgs): void {
  warnIfRsa(
    ssh.hostKey,
    `machine ${name}`,
    ` If ${name} is already in the cluster, keep its key: a new hostKey replaces a static machine, which resets it.`,
  );
  if (ssh.proxy) warnOfBastion(ssh.proxy);
}

const warnOfBastion = memoize(({ hostKey }: SshProxyArgs) => warnIfRsa(hostKey, "the SSH bastion", ""));

function warnIfRsa(hostKey: pulumi.Input<string>, owner: string, more: string): void {
  const check = (line?: string): Promise<void> | undefined =>
    plainHostKey(line ?? "").startsWith("ssh-rsa ")
      ? pulumi.log.warn(
          `the hostKey of ${owner} is an RSA key. Pulumi's command provider then offers only the ssh-rsa (SHA-1) ` +
            'algorithm, which OpenSSH 8.8 and later disable, so connecting fails with "no common algorithm for host ' +
            `key". Use the Ed25519 key instead: run 'cat /etc/ssh/ssh_host_ed25519_key.pub' there.${more}`,
        )
      : undefined;
  if (typeof hostKey === "string") check(hostKey);
  else pulumi.output(hostKey).apply(check);
}
