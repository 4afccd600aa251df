import * as pulumi from "@pulumi/pulumi";
import { instanceOf, type MachineArgs } from "../machine-spec/machine";
import { nodeOf } from "../machine-spec/node";
import type { WorkerPool } from "../machine-spec/worker-pool";
import { changeToken } from "../remote/change-token";
import { localStep } from "../remote/local-step";
import { renderDeleteStep } from "../remote/render";
import { childOptions } from "../remote/run-on";
import { runOnAny } from "../remote/run-on-any";
import { hideConfigSecrets } from "../remote/secrets";
import { type BundledStep, sshBundle } from "../remote/ssh-bundle";
import { dataDeadline as deadline, type Files, stepName } from "../remote/step-kinds";
import type { ManagedMachine } from "../remote/takeovers";
import { fingerprint } from "../util/fingerprint";
import { prefixPaths } from "../util/shell-words";
import { controlPlaneTaint, nodeManifest } from "./node";

export interface MembershipArgs {
  /** The control-plane nodes. The script that reconciles the Node objects runs on the first available node. */
  controlPlanes: ManagedMachine[];
  pools: WorkerPool[];
  /** Whether workloads may run on control-plane nodes. */
  schedulable: boolean;
  stackedEtcd: boolean;
  /** The script that removes a control-plane node from the cluster, with its arguments and input files. */
  leave: BundledStep<"removeControlPlane">;
  /**
   * Changes each time the ConfigMap that lists the configured nodes is written. The Nodes are then reconciled again,
   * because an interrupted update may have joined a node that is in neither the Pulumi state nor the configuration.
   */
  allowlistRevision: pulumi.Input<string>;
}

/**
 * Reconciles the cluster's Nodes with the configuration: sets labels, taints and provider IDs, and removes the nodes
 * that are no longer configured. It runs after new nodes have joined, so that evicted pods can move there, and before
 * Pulumi deletes any machine. ARCHITECTURE.md has a diagram.
 */
export class Membership extends pulumi.ComponentResource {
  /** Changes each time the Nodes are reconciled. */
  readonly revision: pulumi.Output<string>;

  constructor(name: string, args: MembershipArgs, opts?: pulumi.ComponentResourceOptions) {
    const { controlPlanes, pools, schedulable, stackedEtcd: voters } = args;
    const members = pools.map(({ name, labels = {}, taints = [], kubelet, extraPackages, machines }) => ({
      name,
      labels,
      taints,
      // Only the CLI reads these two inputs.
      ...hideConfigSecrets({ ...(kubelet && { kubelet }), ...(extraPackages && { extraPackages }) }),
      machines: machines.map((machine) => machine.name),
    }));
    const labeled = [...controlPlanes, ...pools.flatMap(({ machines }) => machines)].filter(({ labels }) => labels);
    const labels = hideConfigSecrets(Object.fromEntries(labeled.map((machine) => [machine.name, machine.labels])));
    const inputs = {
      controlPlanes: controlPlanes.map((machine) => machine.name),
      pools: members,
      ...(!voters && { voters }),
      // Only `kubeadm-ha plan` reads this input.
      ...(labeled.length > 0 && { labels }),
    };
    super("kubeadm-ha:index:Roster", name, inputs, opts);
    const workers = members.flatMap(({ machines }) => machines);
    const files = nodeFiles(controlPlanes, pools, schedulable);
    const departed = removeControlPlanes(name, args, childOptions(this, opts));
    const nodes = files.apply((all) => fingerprint(workers.join(","), ...Object.entries(all).flat()));
    // This trigger makes Pulumi reconcile the Nodes again if the user reverts the configuration after a failed update.
    // The failed update may already have removed or tainted a node.
    const listed = changeToken("nodeList", name, [...controlPlanes.map(instanceOf), nodes], { parent: this });
    const reconciled = runOnAny(
      "reconcileNodes",
      name,
      {
        machines: controlPlanes,
        args: [workers.join(",")],
        input: pulumi.all([files, args.leave.input]).apply(([files, leave]) => ({ ...files, ...leave })),
        deadline,
        replaceOn: [nodes, args.allowlistRevision, listed],
      },
      { parent: this, dependsOn: departed },
    );
    this.revision = reconciled.id;
    this.registerOutputs();
  }
}

/**
 * Removes each control-plane node that was dropped from `controlPlanes`. This runs as the `delete` command of a
 * resource, because only the Pulumi state still has the address and the SSH host key of such a node.
 */
function removeControlPlanes(
  name: string,
  { controlPlanes, leave }: MembershipArgs,
  opts: pulumi.CustomResourceOptions,
) {
  const names = controlPlanes.map((machine) => machine.name).join(",");
  const admitted = { kind: "readAllowlist", args: (): string[] => [], input: leave.input, deadline: 45 } as const;
  return localStep(
    stepName("removeUnlisted", name),
    {
      script: "membership/remove-control-planes.sh",
      delete: [names],
      input: sshBundle(controlPlanes, { admitted, leave }, renderDeleteStep),
      machines: controlPlanes,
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
    .apply(([controlPlaneNodes, workers]): Files<"provider-ids"> => {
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
        ...(schedulable && { schedulable: "" }),
      };
    });
}
