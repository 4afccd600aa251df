import * as pulumi from "@pulumi/pulumi";
import type { MachineArgs, SshArgs, SshProxyArgs } from "../machine-spec/machine";
import { memoize } from "../util/memoize";
import { sshPort } from "../util/ports";
import type { SshLogin, SshRoute } from "./ssh-files";

/** The SSH login of a machine and of its bastion, with defaults applied. */
export const resolveLogin = memoize((machine: MachineArgs): pulumi.Output<SshRoute> => pulumi.output(routeOf(machine)));

type Login = { [Key in keyof SshLogin]: pulumi.Input<Exclude<SshLogin[Key], undefined>> };

/** Like `resolveLogin`, but plain values stay plain. */
export function routeOf({ address, ssh }: MachineArgs): { login: Login; proxy?: Login } {
  return { login: login(address, ssh), proxy: ssh.proxy && login(ssh.proxy.host, ssh.proxy) };
}

function login(
  host: pulumi.Input<string>,
  { user, port, privateKey, privateKeyPassphrase, hostKey }: SshArgs | SshProxyArgs,
): Login {
  return { host, user: user ?? "root", port: port ?? sshPort, privateKey, privateKeyPassphrase, hostKey };
}
