import type { ResolvedInputs, SecretOption } from "../../kubeadm/resolved-options";
import type { MachineArgs, SshArgs } from "../../machines/machine";
import type { MachineLists } from "../../machines/machine-lists";
import type { PlainValues } from "../../machines/plain-values";
import { apiPort } from "../../util/ports";
import type { KubeadmClusterArgs } from "../args";

/** A machine with only the values that are known before any Output resolves. */
type KnownMachine = Pick<MachineArgs, "name"> &
  Partial<PlainValues<Omit<MachineArgs, "ssh">>> & { ssh?: Partial<PlainValues<SshArgs>> };

/** The part of a cluster's arguments that can be validated before any resource is created. */
export interface ClusterPlan extends MachineLists<KnownMachine> {
  /** All arguments except the machine lists. */
  options: PlainValues<
    Omit<KubeadmClusterArgs, "controlPlanes" | "loadBalancers" | "etcdMachines" | "workerPools" | SecretOption>
  > &
    Pick<ResolvedInputs, SecretOption>;
}

/** Replaces a `controlPlaneEndpoint` that is set, but is unknown until its load balancer has been created. */
export const placeholderEndpoint = `later.invalid:${apiPort}`;

/** kubeadm's default for `dnsDomain`. */
export const defaultDnsDomain = "cluster.local";

/** A component's own arguments have no prefix. */
export const argumentPaths: Paths = { machines: "", options: "" };

/** Path prefixes for messages. They say where each part of a plan is in the user's input. */
export interface Paths {
  /** The prefix of `controlPlanes`, `loadBalancers`, `etcd` and `workerPools`. */
  machines: string;
  /** The prefix of every other option. */
  options: string;
}
