// Reads from the Pulumi state what a rollout must know before it registers an instance.

import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { stepName } from "../../remote/step-kinds";
import { storedOutputs, urnOf } from "../../util/sdk-internals";

const instanceSchema = z.object({
  id: z.string(),
  ami: z.string(),
  instanceType: z.string(),
  availabilityZone: z.string(),
  subnetId: z.string(),
  privateIp: z.string(),
  tags: z.record(z.string(), z.string()).nullish(),
});

/** An instance as the last update left it. */
export interface StoredInstance extends z.infer<typeof instanceSchema> {
  /** Whether a resize has begun, but not finished. */
  isUnfinished: boolean;
  /** Whether the instance is a worker of a cluster in this stack, and has not joined yet. */
  isJoining: boolean;
}

/** Returns the stored instances of the AwsMachines component `name`, by machine name. */
export async function readStoredInstances(
  name: string,
  component: pulumi.Resource,
): Promise<Map<string, StoredInstance>> {
  return findInstances(name, await urnOf(component), await storedOutputs());
}

export function findInstances(name: string, urn: string, state: [string, unknown][]): Map<string, StoredInstance> {
  const all = state.map(([each, outputs]) => {
    const [, , types, name] = each.split("::");
    return { types, name, outputs, trigger: (outputs as { triggers?: unknown[] } | undefined)?.triggers?.[0] };
  });
  // With an alias, the component had different parents. Otherwise, other parents mean a different component.
  const parents = state.some(([each]) => each === urn) ? urn.split("::")[2] : "";
  const own = all.filter(({ types }) => types.startsWith(parents) && /:AwsMachines\$[^$]*:AwsInstance\$/.test(types));
  const triggers = new Map(own.map((each) => [each.name, each.trigger]));
  const joins = all.filter((each) => each.types.endsWith(":Worker$command:remote:Command"));
  const joined = new Set(joins.map(({ trigger }) => trigger));
  const workers = all.filter(({ types }) => /kubeadm-ha:\w+:Worker$/.test(types));
  const instances = own.filter((each) => each.types.endsWith(":Instance") && each.name.startsWith(`${name}-`));
  return new Map(
    instances.filter(hasAddress).map((each) => {
      const [machine, instance] = [each.name.slice(name.length + 1), instanceSchema.parse(each.outputs)];
      const [begun, finished] = (["beginResize", "awaitInstance"] as const).map((kind) =>
        triggers.get(stepName(kind, each.name)),
      );
      const isJoining = !joined.has(instance.id) && workers.some((worker) => worker.name.endsWith(`-${machine}`));
      return [machine, { ...instance, isUnfinished: begun !== finished, isJoining }];
    }),
  );
}

/** A creation that failed halfway leaves an instance without an address. It has never been part of a cluster. */
function hasAddress({ outputs }: { outputs: unknown }): boolean {
  return z.object({ privateIp: z.string().min(1) }).safeParse(outputs).success;
}
