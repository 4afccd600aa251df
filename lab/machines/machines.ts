import { dirname } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import type { MachineArgs } from "../../components/machines/machine";
import { localStep } from "../../components/remote/local-step";
import { withOldType } from "../../components/util/aliases";
import { knownValue, storedOutputs } from "../../components/util/sdk-internals";
import { quote } from "../../components/util/shell-words";
import type { LabFacts } from "./facts";

/** A machine of the lab, as a configuration names it. */
export interface LabMachine {
  /** The machine's name in the cluster; the container is `<lab>-<name>`. */
  name: string;
  /** Its fixed address in the lab's network. */
  address: string;
  /** Its fixed address of the other family, where the network has both. */
  secondAddress?: string;
  /** Labels of its Node. */
  labels?: { [key: string]: string };
  /** The zone that it plays to be in. */
  zone?: string;
  /** The region that it plays to be in. */
  region?: string;
  /** What a cloud controller manager would know it by. */
  providerId?: string;
  /** DNS names that its kubelet may have in its certificate, apart from its name. */
  dnsNames?: string[];
}

/** The arguments of {@link LabMachines}. */
export interface LabMachinesArgs {
  /** Names the network, and is the label by which everything of this lab is found. */
  lab: string;
  /** The network's addresses: a range, or one of each family with a comma between them. */
  subnet: string;
  /** The machines. */
  machines: LabMachine[];
  /** What was found and built on this machine. */
  facts: LabFacts;
}

/**
 * System containers with systemd and sshd on a network of their own. Host keys and the client key are made here and
 * put in place before sshd starts, so that every connection checks the host key from the first one on.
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
    this.machines = args.machines.map((machine) => {
      const hostKey = new tls.PrivateKey(`${name}-${machine.name}-host-key`, { algorithm: "ED25519" }, parent);
      const addresses = [machine.address, ...(machine.secondAddress ? [machine.secondAddress] : [])];
      const words = [facts.engine, lab, machine.name, addresses.join(","), facts.image, dirname(facts.bundle.path)];
      const made = container(
        `${name}-${machine.name}`,
        {
          verb: "machine",
          words,
          input: { host_key: hostKey.privateKeyOpenssh, authorized_keys: clientKey.publicKeyOpenssh },
          // Another image is another machine; another bundle comes to the one that is there.
          triggers: [facts.image],
        },
        { ...parent, dependsOn: [network] },
      );
      const instanceId = containerId(made, words, [hostKey, clientKey]);
      return {
        ...machine,
        // Steps on the machine wait for its container through this.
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
 * The container's ID. A preview does not know the output of an updated command, which would look like a new machine. If
 * only the script has changed, the container stays, and the ID in the state is still right.
 */
function containerId(
  made: ReturnType<typeof container>,
  words: string[],
  keys: tls.PrivateKey[],
): pulumi.Output<string> {
  if (!pulumi.runtime.isDryRun()) return made.stdout;
  const storedId = async (urn: string): Promise<string | undefined> => {
    const [stdout, ...ids] = await Promise.all([made.stdout, made.id, ...keys.map(({ id }) => id)].map(knownValue));
    if (stdout !== undefined || ids.includes(undefined)) return undefined;
    const stored = new Map(await storedOutputs()).get(urn) as { create?: string; stdout?: string } | undefined;
    return stored?.create?.includes(` up ${words.map(quote).join(" ")} #`) ? stored.stdout : undefined;
  };
  return made.urn.apply(storedId).apply((id) => id ?? made.stdout) as pulumi.Output<string>;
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
      replaceOn: triggers,
    },
    // The new container has the old one's name and address.
    opts,
  );
}
