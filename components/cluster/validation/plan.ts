import type { ResolvedInputs, SecretOption } from "../../kubeadm/resolved-options";
import type { MachineArgs, SshArgs } from "../../machine-spec/machine";
import type { MachineLists } from "../../machine-spec/machine-lists";
import type { PlainValues } from "../../machine-spec/plain-values";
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

/** Whether the load balancers run on the control-plane nodes. */
export function isColocated({ loadBalancers, options }: BalancerChoice): boolean {
  const { controlPlaneEndpoint, loadBalancer } = options;
  return loadBalancers.length === 0 && controlPlaneEndpoint === undefined && loadBalancer?.virtualAddress !== undefined;
}

interface BalancerChoice {
  loadBalancers: unknown[];
  options: Pick<KubeadmClusterArgs, "controlPlaneEndpoint" | "loadBalancer">;
}

/** Validation uses this value in place of a `controlPlaneEndpoint` that is an unresolved Pulumi Output. */
export const placeholderEndpoint = `later.invalid:${apiPort}`;

/** kubeadm's default for `dnsDomain`. */
export const defaultDnsDomain = "cluster.local";

/** Empty prefixes, for error messages that name a component's arguments instead of keys in the stack configuration. */
export const argumentPaths: Paths = { machines: "", options: "" };

/**
 * The prefixes that error messages put before an option's name, such as `cluster.` in `cluster.podCidr`. They show
 * where the option is in the user's configuration.
 */
export interface Paths {
  /** The prefix of `controlPlanes`, `loadBalancers`, `etcd` and `workerPools`. */
  machines: string;
  /** The prefix of every other option. */
  options: string;
}
