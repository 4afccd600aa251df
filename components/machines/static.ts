import type * as pulumi from "@pulumi/pulumi";
import { refuseProblems } from "../util/errors";
import { plainHostKey } from "../util/host-key";
import { aliasIncarnation, type MachineArgs, type SshProxyArgs } from "./machine";
import { listProblems } from "./machine-lists";
import { deferredProblems } from "./plain-values";

/** A machine that somebody else owns, as a configuration names it. */
export interface StaticMachine {
  /** The machine's name in the cluster. */
  name: string;
  /** Where SSH connects to. */
  address: string;
  /** Where the other machines reach it, if `address` is a DNS name or a public address that a cloud translates. */
  privateAddress?: string;
  /** Where they reach it by the other family of addresses. */
  secondAddress?: string;
  /** The login name, if it is not that of all. */
  user?: string;
  /** The port of sshd, if it is not that of all. */
  port?: number;
  /**
   * The public host key, one line: `ssh-keyscan -t ed25519 ADDRESS`, compared with what the machine's console shows.
   * ECDSA works too. RSA works only if sshd enables `ssh-rsa` (SHA-1), which OpenSSH 8.8 and later do not.
   */
  hostKey: string;
  /**
   * Another value says that the machine was installed again, where address and host key are those that it had.
   * @default none: address and host key tell
   */
  instanceId?: string;
  /** Labels of its Node. */
  labels?: { [key: string]: string };
  /** The zone it is in. */
  zone?: string;
  /** The region it is in. */
  region?: string;
  /** What a cloud controller manager knows it by. */
  providerId?: string;
  /** DNS names that its kubelet may have in its certificate, apart from its name. */
  dnsNames?: string[];
}

/** What static machines have in common. */
export interface StaticSsh {
  /**
   * The login name.
   * @default "root"
   */
  user?: string;
  /**
   * The port of sshd.
   * @default 22
   */
  port?: number;
  /** The private key that all of them accept. */
  privateKey: pulumi.Input<string>;
  /**
   * What that key is encrypted with.
   * @default none: it is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /** The bastion in front of them, if there is one. */
  proxy?: SshProxyArgs;
}

/** Machines as they are: nothing is made and nothing is asked. */
export function staticMachines(machines: StaticMachine[], ssh: StaticSsh): MachineArgs[] {
  const noList = [...listProblems({ machines }), ...deferredProblems({ machines, ssh }, [/^ssh\../])];
  refuseProblems(noList, "staticMachines");
  const { privateKey, privateKeyPassphrase, proxy } = ssh;
  return machines.map((given) => {
    // Configuration that nobody has checked may lack any of it, or have something else there, which the components say.
    const { user, port, hostKey: line, instanceId, ...machine } = given ?? {};
    const hostKey = typeof line === "string" ? plainHostKey(line) : line;
    return aliasIncarnation({
      ...machine,
      // A host that was installed again has the address it had, and another key.
      instanceId: [machine.address, hostKey, ...(instanceId === undefined ? [] : [instanceId])].join(" "),
      ssh: {
        user: user ?? ssh.user,
        port: port ?? ssh.port,
        privateKey,
        ...(privateKeyPassphrase === undefined ? {} : { privateKeyPassphrase }),
        hostKey,
        proxy,
      },
    });
  });
}
