import type { ResolvedInputs, SecretOption } from "../../kubeadm/resolved-options";
import type { MachineArgs, SshArgs } from "../../machines/machine";
import type { MachineLists } from "../../machines/machine-lists";
import type { PlainValues } from "../../machines/plain-values";
import { apiPort } from "../../util/ports";
import type { KubeadmClusterArgs } from "../args";

/** A machine as far as it is known. */
type KnownMachine = Pick<MachineArgs, "name"> &
  Partial<PlainValues<Omit<MachineArgs, "ssh">>> & { ssh?: Partial<PlainValues<SshArgs>> };

/** What can be judged before anything is touched. */
export interface ClusterPlan extends MachineLists<KnownMachine> {
  /** What the cluster is given apart from its machines. */
  options: PlainValues<
    Omit<KubeadmClusterArgs, "controlPlanes" | "loadBalancers" | "etcdMachines" | "workerPools" | SecretOption>
  > &
    Pick<ResolvedInputs, SecretOption>;
}

/** Stands for an endpoint that is there, but known only when its load balancer is. */
export const placeholderEndpoint = `later.invalid:${apiPort}`;

/** Names for the messages: where in the user's own input the parts of a plan come from. */
export interface Paths {
  /** The path before `controlPlanes`, `loadBalancers`, `etcd` and `workerPools`. */
  machines: string;
  /** The path before every option. */
  options: string;
}
