import type * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import type { AwsPlacement, KubeadmClusterArgs, MachineArgs } from "../../../components";
import type { MachineLists } from "../../../components/machine-spec/machine-lists";
import type { Problem } from "../../../components/util/problems";
import type { SshKeys } from "./ssh";

/**
 * The implementation of one value of `machines.source`, such as `aws`. Each implementation is a folder next to this
 * file, with schema.ts, checks.ts and source.ts.
 */
export interface MachineSource<Schema extends z.ZodType> {
  /** The schema of the `machines` key. Its `source` field is a literal with the source's name. */
  schema: Schema;
  /** Reports problems that the schema cannot detect. It must have no side effects. */
  checks(machines: z.infer<Schema>, around: AroundMachines): Problem[];
  /** Whether the source provides the control-plane endpoint, which is known only after the machines are created. */
  bringsEndpoint?(machines: z.infer<Schema>): boolean;
  /** Returns a string for each machine name. The string changes if the configuration replaces or stops that machine. */
  kinds?(machines: z.infer<Schema>): { [machine: string]: string };
  /**
   * The value that {@link MachineArgs.aws} will have, by machine name. It lets the cluster's AWS checks run together
   * with all other checks, before any machine is created.
   */
  placements?(machines: z.infer<Schema>): { [machine: string]: AwsPlacement };
  /** Creates the machines, or returns existing machines. `name` is the cluster's name. */
  machines(name: string, machines: z.infer<Schema>, around: AroundMachines): SourcedMachines;
}

/** The cluster arguments that list machines. */
export type Roles = Pick<KubeadmClusterArgs, "controlPlanes" | "loadBalancers" | "etcdMachines" | "workerPools">;

/** The keys of the stack configuration, other than `machines`, that are needed to create or validate the machines. */
export interface AroundMachines extends SshKeys {
  cluster: Omit<KubeadmClusterArgs, keyof Roles | "authorities"> & { name?: string };
  giveUp?: string[];
  /** The configuration of Pulumi's providers, such as `aws:region`. */
  providers: { [key: string]: string };
}

/** The machines that a {@link MachineSource} returns, by role, and the cluster options that those machines need. */
export type SourcedMachines = Roles & {
  /** Cluster options that apply unless the stack configuration overrides them. */
  defaults: Partial<KubeadmClusterArgs>;
  /** Additional stack outputs. */
  outputs?: Record<string, pulumi.Output<unknown> | undefined>;
};

/** Converts each machine list of the configuration, and returns the lists under the cluster's argument names. */
export function byRole<Machine, Result>(lists: MachineLists<Machine>, convert: (list: Machine[]) => Result[]) {
  return {
    controlPlanes: convert(lists.controlPlanes),
    loadBalancers: convert(lists.loadBalancers),
    etcdMachines: convert(lists.etcd),
    workerPools: lists.workerPools.map(({ name, labels, taints, kubelet, extraPackages, machines }) => ({
      name,
      ...(labels && { labels }),
      ...(taints && { taints }),
      ...(kubelet && { kubelet }),
      ...(extraPackages && { extraPackages }),
      machines: convert(machines),
    })),
  };
}

/** Returns a function that selects the machines named in a list, in the order of that list. */
export function named(machines: MachineArgs[]): (list: { name: string }[]) => MachineArgs[] {
  return (list) => list.flatMap(({ name }) => machines.filter((machine) => machine.name === name));
}
