import type * as pulumi from "@pulumi/pulumi";
import { aliasIncarnation, type MachineArgs, type SshProxyArgs } from "../machine-spec/machine";
import { listProblems } from "../machine-spec/machine-lists";
import { deferredProblems } from "../machine-spec/plain-values";
import { refuseProblems } from "../util/errors";
import { plainHostKey } from "../util/host-key";
import { docs } from "../util/manual";

/** An existing machine that you manage yourself. */
export interface StaticMachine {
  /** The machine's name, which is also its node name. It must be a lowercase DNS name of at most 63 characters. */
  name: string;
  /** The IP address or DNS name that SSH connects to. */
  address: string;
  /**
   * The IP address that other machines in the cluster use to reach this machine. Set it if `address` is a DNS name or a
   * public address behind NAT.
   * @default address
   */
  privateAddress?: string;
  /**
   * The machine's address in the other IP family (IPv4 or IPv6). Every node of a dual-stack cluster needs one.
   * @default No second address
   */
  secondAddress?: string;
  /**
   * The SSH user for this machine.
   * @default The `user` of the shared SSH settings
   */
  user?: string;
  /**
   * The SSH port of this machine.
   * @default The `port` of the shared SSH settings
   */
  port?: number;
  /**
   * The machine's public SSH host key, as one line. Get it with `ssh-keyscan -t ed25519 ADDRESS` and compare it with
   * the key shown on the machine's console. ECDSA keys also work. RSA keys work only if sshd enables `ssh-rsa` (SHA-1),
   * which OpenSSH 8.8 and later disable by default.
   */
  hostKey: string;
  /**
   * Set this to a new value after you reinstall a machine that keeps its address and host key. The machine is then
   * treated as new.
   * @default The address and the host key identify the machine
   */
  instanceId?: string;
  /**
   * Labels for the machine's Node.
   * @default No additional labels
   */
  labels?: { [key: string]: string };
  /**
   * The value of the Node's `topology.kubernetes.io/zone` label.
   * @default The label is not set
   */
  zone?: string;
  /**
   * The value of the Node's `topology.kubernetes.io/region` label.
   * @default The label is not set
   */
  region?: string;
  /**
   * The Node's `spec.providerID`, which identifies the machine to a cloud controller manager. It cannot be changed
   * after it is set.
   * @default No provider ID is set
   */
  providerId?: string;
  /**
   * DNS names, in addition to `name`, that the kubelet's serving certificate may contain.
   * @default No additional names
   */
  dnsNames?: string[];
  /**
   * Additional IP addresses that the kubelet's serving certificate may contain, such as a public or floating address.
   * @default No additional addresses
   */
  extraAddresses?: string[];
}

/** The SSH settings that all static machines share. */
export interface StaticSsh {
  /**
   * The SSH user. A user other than root needs passwordless sudo.
   * @default "root"
   */
  user?: string;
  /**
   * The SSH port.
   * @default 22
   */
  port?: number;
  /**
   * The private key that all the machines accept, in PEM or OpenSSH format.
   * @default The keys of the SSH agent at `SSH_AUTH_SOCK` are used
   */
  privateKey?: pulumi.Input<string>;
  /**
   * The passphrase of `privateKey`.
   * @default The key is not encrypted
   */
  privateKeyPassphrase?: pulumi.Input<string>;
  /**
   * The bastion to connect through.
   * @default Pulumi connects to the machines directly
   */
  proxy?: SshProxyArgs;
}

/** Converts existing machines into {@link MachineArgs}. It creates no resources and connects to no machine. */
export function staticMachines(machines: StaticMachine[], ssh: StaticSsh): MachineArgs[] {
  const deferred = deferredProblems({ machines, ssh }, [/^ssh\../]).map(({ path, message }) => ({
    path,
    message: `${message}. For VMs that Pulumi creates, use VirtualMachines: ${docs}/vms.md`,
  }));
  const problems = [...listProblems({ machines }), ...deferred];
  refuseProblems(problems, "staticMachines");
  const { privateKey, privateKeyPassphrase, proxy } = ssh;
  return machines.map((given) => {
    // Unvalidated configuration may have missing or wrongly typed fields. The components report those later.
    const { user, port, hostKey: line, instanceId, ...machine } = given ?? {};
    const hostKey = typeof line === "string" ? plainHostKey(line) : line;
    return aliasIncarnation({
      ...machine,
      // A reinstalled machine usually keeps its address but gets a new host key.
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
