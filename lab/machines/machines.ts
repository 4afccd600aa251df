import { dirname } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../../components/machine-spec/machine";
import { localStep } from "../../components/remote/local-step";
import { withOldType } from "../../components/util/aliases";
import { knownValue } from "../../components/util/sdk-internals";
import { quote } from "../../components/util/shell-words";
import { readStoredState } from "../../components/util/stored-state";
import { parseUrn } from "../../components/util/urn";
import type { LabFacts, LabImage } from "./facts";

/** A lab machine in the stack configuration. */
export interface LabMachine {
  /** The machine's name in the cluster. Its container is named `<stack>-<name>`. */
  name: string;
  /** The machine's static IP address. It must be inside `subnet`. */
  address: string;
  /** The machine's static IP address in the other IP family, for a dual-stack network. It must be inside `subnet`. */
  secondAddress?: string;
  /**
   * The operating system. Changing it replaces the machine.
   * @default LabImage.Debian12
   */
  image?: LabImage;
  /** Labels for the machine's Node. */
  labels?: { [key: string]: string };
  /** A simulated zone for the machine, used as the Node's `topology.kubernetes.io/zone` label. */
  zone?: string;
  /** A simulated region for the machine, used as the Node's `topology.kubernetes.io/region` label. */
  region?: string;
  /** The Node's provider ID, which identifies the machine to a cloud controller manager. */
  providerId?: string;
  /** DNS names that are allowed in the kubelet's serving certificate, in addition to the machine's name. */
  dnsNames?: string[];
  /** Additional IP addresses that are allowed in the kubelet's serving certificate. */
  extraAddresses?: string[];
}

/** The arguments of {@link LabMachines}. */
export interface LabMachinesArgs {
  /** The name of the container network. It is also a label on all containers, volumes and networks of this lab. */
  lab: string;
  /** The CIDR of the container network. For dual-stack, an IPv4 and an IPv6 CIDR separated by a comma. */
  subnet: string;
  /** The machines to create, of all roles. */
  machines: LabMachine[];
  /** What `make lab` detected and built: the container engine, the machine image and the installation bundle. */
  facts: LabFacts;
}

/**
 * Creates system containers with systemd and sshd on a dedicated network. The component generates the host keys and the
 * client key, and installs them before sshd starts, so that even the first connection verifies the host key.
 */
export class LabMachines extends pulumi.ComponentResource {
  /** The machines, in the order of the arguments. */
  readonly machines: MachineArgs[];

  constructor(name: string, args: LabMachinesArgs, opts?: pulumi.ComponentResourceOptions) {
    const { lab, subnet, facts } = args;
    super(
      "kubeadm-ha:index:LabMachines",
      name,
      { subnet, machines: args.machines, image: facts.image },
      withOldType(opts, "kubeadm-ha:machines:LabMachines"),
    );
    const parent = { parent: this };
    const clientKey = new tls.PrivateKey(`${name}-client-key`, { algorithm: "ED25519" }, parent);
    const network = container(
      `${name}-network`,
      { verb: "network", words: [facts.engine, lab, subnet], input: {} },
      parent,
    );
    this.machines = args.machines.map(({ image: system, ...machine }) => {
      const image = system ? facts.images[system] : facts.image;
      const hostKey = new tls.PrivateKey(`${name}-${machine.name}-host-key`, { algorithm: "ED25519" }, parent);
      const addresses = [machine.address, ...(machine.secondAddress ? [machine.secondAddress] : [])];
      const words = [facts.engine, lab, machine.name, addresses.join(","), image, dirname(facts.bundle.path)];
      const command = container(
        `${name}-${machine.name}`,
        {
          verb: "machine",
          words,
          input: { host_key: hostKey.privateKeyOpenssh, authorized_keys: clientKey.publicKeyOpenssh },
          // A new image replaces the machine. A new bundle is installed on the existing machine.
          triggers: [image],
        },
        { ...parent, dependsOn: [network] },
      );
      const instanceId = containerId(command, words, [hostKey, clientKey]);
      return {
        ...machine,
        // Make the address depend on the container's ID, so that every remote Command waits until the container exists.
        address: instanceId.apply(() => machine.address),
        instanceId,
        disposable: true,
        ssh: { privateKey: clientKey.privateKeyOpenssh, hostKey: hostKey.publicKeyOpenssh.apply((key) => key.trim()) },
      };
    });
    this.registerOutputs();
  }
}

/**
 * Returns the container's ID, which a Command prints. If a preview updates that Command, its output is unknown, and the
 * machine would appear to be replaced. The ID from the Pulumi state is returned instead if the container's arguments
 * and SSH keys are unchanged, because the container is then kept.
 */
function containerId(
  command: ReturnType<typeof container>,
  words: string[],
  keys: tls.PrivateKey[],
): pulumi.Output<string> {
  if (!pulumi.runtime.isDryRun()) return command.stdout;
  const storedId = async (urn: string): Promise<string | undefined> => {
    const [stdout, ...ids] = await Promise.all(
      [command.stdout, command.id, ...keys.map(({ id }) => id)].map(knownValue),
    );
    if (stdout !== undefined || ids.includes(undefined)) return undefined;
    const stored: { create?: string; stdout?: string } = (await readStoredState()).find(parseUrn(urn))?.outputs ?? {};
    return stored.create?.includes(` up ${words.map(quote).join(" ")} #`) ? stored.stdout : undefined;
  };
  return command.urn.apply(storedId).apply((id) => id ?? command.stdout) as pulumi.Output<string>;
}

interface ContainerArgs {
  verb: string;
  words: string[];
  input: Record<string, pulumi.Input<string>>;
  triggers?: string[];
}

function container(name: string, { verb, words, input, triggers }: ContainerArgs, opts: pulumi.CustomResourceOptions) {
  return localStep(
    name,
    {
      script: "lab/machines/container.sh",
      args: [verb, "up", ...words],
      delete: [verb, "down", ...words],
      input,
      deadline: 300,
      // Keeps the container's ID out of the log.
      reads: true,
      replaceOn: triggers,
    },
    // A Command with a delete script gets `deleteBeforeReplace`. That is needed here, because the new container has the
    // same name and address as the old container.
    opts,
  );
}
