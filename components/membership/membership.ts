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

export interface MembershipArgs {
  /** The control-plane nodes. The reconciliation runs on any available node. */
  controlPlanes: MachineArgs[];
  pools: WorkerPool[];
  /** Whether workloads may run on control-plane nodes. */
  schedulable: boolean;
  stackedEtcd: boolean;
  /** The step that removes a control-plane node from the cluster. */
  leave: BundledStep;
  /**
   * Changes each time the allowlist is written. It reruns the reconciliation, because an interrupted update may have
   * joined a node that is in neither the previous list nor the current list.
   */
  allowlistRevision: pulumi.Input<string>;
}

/** Seconds that the drain of one node may take. */
const drainLimit = 300;

/**
 * In seconds. This is only a backstop: the number of nodes to remove is unknown here, and each drain has its own limit.
 */
const deadline = 4 * 3600;

/**
 * Reconciles the cluster's Nodes with the lists: sets labels, taints and provider IDs, and removes the nodes that are
 * no longer listed. It runs after new nodes have joined, so that evicted pods can move there, and before Pulumi deletes
 * any machine. docs/architecture.md has a diagram.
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

/** The input files of reconcile.sh: a Node manifest for each machine, in a folder per role, and the provider IDs. */
function nodeFiles(controlPlanes: MachineArgs[], pools: WorkerPool[], schedulable: boolean) {
  const nodes = (machines: MachineArgs[]) => pulumi.all(machines.map(nodeOf));
  return pulumi
    .all([nodes(controlPlanes), pulumi.all(pools.map((pool) => nodes(pool.machines)))])
    .apply(([controlPlaneNodes, workers]): Record<string, string> => {
      const taints = schedulable ? [] : [controlPlaneTaint];
      const manifests = workers.flatMap((list, i) => {
        const { name: pool, labels, taints = [] } = pools[i];
        return list.map((node) => [`${node.name}.yaml`, nodeManifest({ node, pool, labels, taints })]);
      });
      const ids = [...controlPlaneNodes, ...workers.flat()].flatMap(({ name, providerId }) =>
        providerId === undefined ? [] : [`${name} ${providerId}\n`],
      );
      return {
        ...prefixPaths(
          "control-planes",
          Object.fromEntries(controlPlaneNodes.map((node) => [`${node.name}.yaml`, nodeManifest({ node, taints })])),
        ),
        ...prefixPaths("workers", Object.fromEntries(manifests)),
        "provider-ids": ids.join(""),
      };
    });
}
