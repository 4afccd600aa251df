import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machines/machine";
import { nodeOf } from "../machines/node";
import type { WorkerPool } from "../machines/worker-pool";
import { changeToken } from "../remote/change-token";
import { localStep } from "../remote/local-step";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { type BundledStep, sshBundle } from "../remote/ssh-bundle";
import { stepName } from "../remote/step-kinds";
import { fingerprint } from "../util/fingerprint";
import { prefixPaths } from "../util/shell-words";
import { controlPlaneTaint, nodeManifest } from "./node";

/** The arguments of {@link Membership}. */
export interface MembershipArgs {
  /** The control planes; whichever is alive does the work. */
  controlPlanes: MachineArgs[];
  /** All pools of workers. */
  pools: WorkerPool[];
  /** Whether ordinary pods may run on control planes. */
  schedulable: boolean;
  /** Whether control planes have the members of etcd. */
  stackedEtcd: boolean;
  /** How a control plane leaves the cluster. */
  leave: BundledStep;
  /**
   * Another value each time that the cluster was told who is to be in it. A run that was interrupted may have let
   * somebody in whom neither the former list has nor the present one.
   */
  allowlistRevision: pulumi.Input<string>;
}

/** Seconds that the drain of one node may take. */
const drainLimit = 300;

/** Seconds for the whole, a backstop: who leaves is for the cluster to know, and each one's drain has its own limit. */
const deadline = 4 * 3600;

/**
 * Reconciles the cluster's Nodes with the lists: sets labels, taints and provider IDs, and removes the nodes that are
 * no longer listed. It runs after new nodes have joined, so that evicted pods can move there, and before Pulumi deletes
 * any machine. docs/design.md has a diagram.
 */
export class Membership extends pulumi.ComponentResource {
  constructor(name: string, args: MembershipArgs, opts?: pulumi.ComponentResourceOptions) {
    const { controlPlanes, pools, schedulable, stackedEtcd: voters } = args;
    const members = pools.map(({ name, labels = {}, taints = [], machines }) => ({
      name,
      labels,
      taints,
      machines: machines.map((machine) => machine.name),
    }));
    super(
      "kubeadm-ha:index:Roster",
      name,
      { controlPlanes: controlPlanes.map((machine) => machine.name), pools: members, ...(voters ? {} : { voters }) },
      opts,
    );
    const workers = members.flatMap(({ machines }) => machines);
    const files = nodeFiles(controlPlanes, pools, schedulable);
    const departed = removeControlPlanes(name, args, childOptions(this, opts));
    const nodes = files.apply((all) => fingerprint(workers.join(","), ...Object.entries(all).flat()));
    // A failed update may have removed a node or added a taint, so reverting that update must also rerun the step.
    const listed = changeToken("nodeList", name, [...controlPlanes.map(instanceOf), nodes], { parent: this });
    runOnAny(
      "reconcileNodes",
      name,
      {
        machines: controlPlanes,
        args: [workers.join(","), `${drainLimit}`],
        input: pulumi.all([files, args.leave.input]).apply(([files, leave]) => ({ ...files, ...leave })),
        deadline,
        replaceOn: [nodes, args.allowlistRevision, listed],
      },
      { parent: this, dependsOn: departed },
    );
    this.registerOutputs();
  }
}

/**
 * Runs the removal on each control-plane node that is no longer listed. This is a delete command, because only the
 * state has the address and the host key of such a node.
 */
function removeControlPlanes(
  name: string,
  { controlPlanes, leave }: MembershipArgs,
  opts: pulumi.CustomResourceOptions,
) {
  const names = controlPlanes.map((machine) => machine.name).join(",");
  return localStep(
    stepName("removeUnlisted", name),
    {
      script: "membership/remove-control-planes.sh",
      delete: [names],
      input: sshBundle(controlPlanes, {
        admitted: { kind: "readAllowlist", args: () => [], input: leave.input, deadline: 45 },
        leave,
      }),
      deadline,
      replaceOn: [names],
    },
    opts,
  );
}

/** The Nodes by role, text by path, and the provider IDs of those that have one. */
function nodeFiles(controlPlanes: MachineArgs[], pools: WorkerPool[], schedulable: boolean) {
  const nodes = (machines: MachineArgs[]) => pulumi.all(machines.map(nodeOf));
  return pulumi
    .all([nodes(controlPlanes), pulumi.all(pools.map((pool) => nodes(pool.machines)))])
    .apply(([leaders, workers]): Record<string, string> => {
      const taints = schedulable ? [] : [controlPlaneTaint];
      const manifests = workers.flatMap((list, i) => {
        const { name: pool, labels, taints = [] } = pools[i];
        return list.map((node) => [`${node.name}.yaml`, nodeManifest({ node, pool, labels, taints })]);
      });
      const ids = [...leaders, ...workers.flat()].flatMap(({ name, providerId }) =>
        providerId === undefined ? [] : [`${name} ${providerId}\n`],
      );
      return {
        ...prefixPaths(
          "control-planes",
          Object.fromEntries(leaders.map((node) => [`${node.name}.yaml`, nodeManifest({ node, taints })])),
        ),
        ...prefixPaths("workers", Object.fromEntries(manifests)),
        "provider-ids": ids.join(""),
      };
    });
}
