// Rejects changes that would break a running cluster, before any machine is modified.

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
import { argumentPaths, type Paths } from "./validation/plan";

const endpointSchema = z.object({ address: z.string(), secret: z.boolean().optional() });

/** Stacks keep this in their state, so fields may only be added. */
const recordSchema = membersSchema.extend({
  version: z.string().regex(versionPattern).optional(),
  endpoint: endpointSchema.optional(),
});

/** The state of a cluster or an external etcd after the last update in which all of its members joined. */
export type ClusterRecord = z.infer<typeof recordSchema>;

/** Extra context that this repository's stack program attaches to a cluster's arguments. */
export interface StackContext {
  /** Where the arguments are in the stack configuration. */
  paths: Paths;
  /** Reads the record from the stack outputs, where version 0.2 stored it. */
  formerRecord(): Promise<ClusterRecord | undefined>;
}

/** Keyed by the arguments object, so that the context stays out of the public argument type. */
export const stackContexts = new WeakMap<object, StackContext>();

/** The desired state of a cluster or an external etcd. */
export interface GuardArgs {
  /** The component's name in error messages. If it is omitted, the messages refer to the stack configuration. */
  title?: string;
  generation: string;
  controlPlanes: MachineArgs[];
  etcd: MachineArgs[];
  giveUp?: string[];
  /** The argument paths of the two machine lists, for error messages. */
  paths: Record<"controlPlanes" | "etcd", string>;
  /** The Kubernetes version. `anyAvailable` is true if a new node can still install the cluster's previous version. */
  version?: { path: string; value: string; anyAvailable: boolean };
  /** The cluster's endpoint, as `host:port`. */
  endpoint?: { path: string; value: pulumi.Output<string> };
  /** Rejects if an option that is given as an Output resolves to an invalid value. */
  validated: Promise<void>;
  /** The fallback if the state contains no record yet. */
  formerRecord?: StackContext["formerRecord"];
}

/** Compares a component's arguments with the record of its last update, and rejects unsafe changes. */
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
    // Check the plain values first. By the time an instance ID resolves, the cloud may have replaced the instance.
    const plain = { generation, controlPlanes: plainMembers(controlPlanes), etcd: plainMembers(etcd) };
    this.refuse(this.compare(previous, plain));
    const results = this.compare(previous, previous === undefined ? plain : this.preventable(await this.resolved()));
    this.refuse(results);
    for (const note of results.flatMap(({ notes }) => notes)) await pulumi.log.warn(note);
  }

  /** Omits the instance IDs of machines that are already replaced, because rejecting that change would be too late. */
  private preventable(wanted: ClusterRecord): ClusterRecord {
    const members = (list: "controlPlanes" | "etcd") =>
      wanted[list].map((each, i) => (isReplacedAlready(this.args[list][i]) ? { ...each, instance: undefined } : each));
    return { ...wanted, controlPlanes: members("controlPlanes"), etcd: members("etcd") };
  }

  private compare(previous: ClusterRecord | undefined, wanted: Members & Partial<ClusterRecord>): GuardResult[] {
    const { giveUp, paths, version, endpoint } = this.args;
    const results = [checkMembers(previous, wanted, giveUp, paths)];
    if (previous?.generation !== wanted.generation) return results;
    if (endpoint && previous.endpoint && wanted.endpoint)
      results.push(checkEndpoint(previous.endpoint, wanted.endpoint, endpoint.path));
    if (version && previous.version !== undefined && previous.version !== version.value) {
      results.push(checkVersion(previous.version, version.value, version.path));
      if (!version.anyAvailable)
        results.push(
          checkNewNodes(previous.controlPlanes, wanted.controlPlanes, previous.version, paths.controlPlanes),
        );
    }
    return results;
  }

  private refuse(results: GuardResult[]): void {
    const problems = results.flatMap((each) => each.problems);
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

export function clusterGuard(spec: ClusterSpec, endpoint: pulumi.Output<string>, parent: pulumi.Resource): Guard {
  const { name, options: args, controlPlanes, etcdMachines, generation, validated } = spec;
  const stack = stackContexts.get(args);
  const paths = stack?.paths ?? argumentPaths;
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
