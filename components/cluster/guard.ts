// Refuses changes that a running cluster would not survive, before any machine is touched.

import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { InstallMode } from "../host/options";
import type { MachineArgs } from "../machines/machine";
import {
  checkEndpoint,
  checkMembers,
  checkNewNodes,
  checkVersion,
  type GuardResult,
} from "../membership/change-guards";
import { type Members, membersSchema } from "../membership/members";
import { isReplacedAlready, plainMembers, resolvedMembers } from "../membership/resolved-members";
import { StateRecord } from "../remote/record";
import { Removals } from "../remote/run-on-delete";
import { refuseProblems } from "../util/errors";
import { knownValue } from "../util/sdk-internals";
import { versionPattern } from "../util/versions";
import { endpointPath } from "./endpoint";
import type { ClusterSpec } from "./validation/cluster-spec";
import type { Paths } from "./validation/plan";

const endpointSchema = z.object({ address: z.string(), secret: z.boolean().optional() });

/** Stacks keep this in their state, so fields may only be added. */
const recordSchema = membersSchema.extend({
  version: z.string().regex(versionPattern).optional(),
  endpoint: endpointSchema.optional(),
});

/** A cluster or an external etcd as of the last update in which all of its members joined. */
export type ClusterRecord = z.infer<typeof recordSchema>;

/** What the stack program of this repository adds to a cluster's arguments. */
export interface StackContext {
  /** Where the arguments are in the stack configuration. */
  paths: Paths;
  /** The record in the stack's outputs, where version 0.2 kept it. */
  formerRecord(): Promise<ClusterRecord | undefined>;
}

/** By arguments object, because this is not part of the public arguments. */
export const stackContexts = new WeakMap<object, StackContext>();

/** What is wanted of a cluster or an external etcd. */
export interface GuardArgs {
  /** Names the component in messages. Without it they refer to the stack configuration. */
  title?: string;
  generation: string;
  controlPlanes: MachineArgs[];
  etcd: MachineArgs[];
  giveUp?: string[];
  /** The paths of the two lists, for messages. */
  paths: Record<"controlPlanes" | "etcd", string>;
  /** The version of Kubernetes. `anyAvailable` is true if a new node can install the cluster's older version. */
  version?: { path: string; value: string; anyAvailable: boolean };
  /** The cluster's endpoint, as `host:port`. */
  endpoint?: { path: string; value: pulumi.Output<string> };
  /** The validation of options that are resolved later. */
  validated: Promise<void>;
  /** Stands in for a missing record. */
  formerRecord?: StackContext["formerRecord"];
}

/** Compares a component's arguments with its record. */
export class Guard {
  /** Resolves if the change is accepted. The first step on every machine depends on it. */
  readonly passed: Promise<pulumi.Resource[]>;
  /** Registers the removal of the component's machines. */
  readonly removals: Removals;
  private readonly record: StateRecord<ClusterRecord>;

  constructor(
    name: string,
    private readonly args: GuardArgs,
    parent: pulumi.Resource,
  ) {
    this.record = new StateRecord(name, recordSchema, parent);
    this.removals = new Removals(this.record.previous, args.giveUp);
    this.passed = Promise.all([args.validated, this.check()]).then(() => []);
  }

  /** Updates the record after the members have joined. An update that fails earlier leaves the old record. */
  recordAfter(joined: pulumi.Input<unknown>[]): void {
    this.record.write(this.resolved(), [this.passed, ...joined, ...this.removals.updated()]);
  }

  private async check(): Promise<void> {
    const { generation, controlPlanes, etcd, formerRecord } = this.args;
    const previous = (await this.record.previous) ?? (await formerRecord?.());
    // Plain values come first: waiting for an instance ID lets the cloud replace the instance.
    const plain = { generation, controlPlanes: plainMembers(controlPlanes), etcd: plainMembers(etcd) };
    this.refuse(this.judge(previous, plain));
    const judged = this.judge(previous, previous === undefined ? plain : this.preventable(await this.resolved()));
    this.refuse(judged);
    for (const note of judged.flatMap(({ notes }) => notes)) await pulumi.log.warn(note);
  }

  /** Leaves out the instance IDs whose change a refusal can no longer prevent. */
  private preventable(wanted: ClusterRecord): ClusterRecord {
    const members = (list: "controlPlanes" | "etcd") =>
      wanted[list].map((each, i) => (isReplacedAlready(this.args[list][i]) ? { ...each, instance: undefined } : each));
    return { ...wanted, controlPlanes: members("controlPlanes"), etcd: members("etcd") };
  }

  private judge(previous: ClusterRecord | undefined, wanted: Members & Partial<ClusterRecord>): GuardResult[] {
    const { giveUp, paths, version, endpoint } = this.args;
    const judged = [checkMembers(previous, wanted, giveUp, paths)];
    if (previous?.generation !== wanted.generation) return judged;
    if (endpoint && previous.endpoint && wanted.endpoint)
      judged.push(checkEndpoint(previous.endpoint, wanted.endpoint, endpoint.path));
    if (version && previous.version !== undefined && previous.version !== version.value) {
      judged.push(checkVersion(previous.version, version.value, version.path));
      if (!version.anyAvailable)
        judged.push(checkNewNodes(previous.controlPlanes, wanted.controlPlanes, previous.version, paths.controlPlanes));
    }
    return judged;
  }

  private refuse(judged: GuardResult[]): void {
    const problems = judged.flatMap((each) => each.problems);
    refuseProblems(problems, this.args.title);
  }

  private async resolved(): Promise<ClusterRecord> {
    const { generation, controlPlanes, etcd, version, endpoint } = this.args;
    const address = endpoint && (await knownValue(endpoint.value));
    return {
      generation,
      controlPlanes: await resolvedMembers(controlPlanes),
      etcd: await resolvedMembers(etcd),
      version: version?.value,
      endpoint: endpoint && address ? { address, secret: await pulumi.isSecret(endpoint.value) } : undefined,
    };
  }
}

/** The guard of a KubeadmCluster. */
export function clusterGuard(spec: ClusterSpec, endpoint: pulumi.Output<string>, parent: pulumi.Resource): Guard {
  const { name, options: args, controlPlanes, etcdMachines, generation, validated } = spec;
  const stack = stackContexts.get(args);
  const paths = stack?.paths ?? { machines: "", options: "" };
  const guardArgs: GuardArgs = {
    title: stack ? undefined : `KubeadmCluster "${name}"`,
    generation,
    controlPlanes,
    etcd: etcdMachines,
    giveUp: args.giveUp,
    paths: { controlPlanes: `${paths.machines}controlPlanes`, etcd: stack ? `${paths.machines}etcd` : "etcdMachines" },
    version: {
      path: `${paths.options}kubernetesVersion`,
      value: args.kubernetesVersion,
      anyAvailable: spec.install.mode === InstallMode.Packages,
    },
    endpoint: { path: endpointPath(args, paths), value: endpoint },
    validated,
    formerRecord: stack?.formerRecord,
  };
  return new Guard(name, guardArgs, parent);
}
