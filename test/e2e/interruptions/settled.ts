import { expect } from "vitest";
import type { Any, Lab } from "../../support/cluster/lab";
import { poll } from "../../support/process";
import { everyBackEndIsUp } from "../cluster/balancer";
import { hasVoters } from "../cluster/members";

/** Tracks a cluster's identity and some user data, to detect a recreated cluster or lost data. */
export class Belongings {
  private readonly names: string[] = [];
  private identity?: object;

  /** Creates a ConfigMap that must survive all later changes. */
  async add(lab: Lab): Promise<void> {
    const name = `kept-${this.names.length}`;
    await lab.kubectl(["create", "configmap", name, `--from-literal=number=${this.names.length}`]);
    this.names.push(name);
    this.identity ??= await identityOf(lab);
  }

  /** Checks that the cluster has the same identity and still has all the ConfigMaps. */
  async areThere(lab: Lab): Promise<void> {
    if (this.identity) expect(await identityOf(lab)).toEqual(this.identity);
    const { items } = await lab.get("configmaps", "-n", "default");
    expect(items.map(({ metadata }: Any) => metadata.name)).toEqual(expect.arrayContaining(this.names));
  }
}

/** Returns the IDs that change only if the cluster is recreated. */
async function identityOf(lab: Lab): Promise<object> {
  const { metadata } = await lab.get("namespace", "kube-system");
  const [member] = [...lab.etcdMachines, ...names(lab.configured.controlPlanes)];
  const { header } = await lab.etcd(member, "member", "list");
  return { uid: metadata.uid, etcd: header.cluster_id };
}

const names = (machines: Any[]): string[] => machines.map(({ name }) => name);

/** Checks that the cluster has exactly the configured machines, all healthy, and that `up` changes nothing. */
export async function isSettled(lab: Lab): Promise<void> {
  const { controlPlanes, workerPools = [] } = lab.configured;
  const masters = names(controlPlanes);
  const nodes = [...masters, ...workerPools.flatMap((pool: Any) => names(pool.machines))];
  await poll("etcd to have the configured members", 60, () => hasVoters(lab, masters));
  await poll("the configured nodes to be Ready", 120, async () => {
    const { items } = await lab.get("nodes");
    expect(items.map(summary).sort()).toEqual(nodes.map((name) => `${name} Ready`).sort());
  });
  await everyBackEndIsUp(lab, masters);
  expect(await lab.up("--expect-no-changes")).not.toContain("pending operations");
}

function summary({ metadata, spec, status }: Any): string {
  const ready = status.conditions.some((each: Any) => each.type === "Ready" && each.status === "True");
  return `${metadata.name} ${ready ? "Ready" : "not Ready"}${spec.unschedulable ? ", cordoned" : ""}`;
}
