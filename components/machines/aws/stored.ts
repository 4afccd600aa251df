// Reads from the Pulumi state what a rollout must know before it registers an instance.

import type * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { stepName } from "../../remote/step-kinds";
import { urnOf } from "../../util/sdk-internals";
import { readStoredState, type StoredState } from "../../util/stored-state";
import { parseUrn } from "../../util/urn";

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
  return findInstances(name, await urnOf(component), await readStoredState());
}

export function findInstances(name: string, urn: string, state: StoredState): Map<string, StoredInstance> {
  // With an alias, the component had different parents. Otherwise, other parents mean a different component.
  const parents = state.find(parseUrn(urn))?.qualifiedType ?? "";
  const own = state
    .select(/:AwsMachines\$[^$]*:AwsInstance\$/)
    .filter((each) => each.qualifiedType.startsWith(parents));
  const triggers = new Map(own.map((each) => [each.name, each.triggers[0]]));
  const joined = new Set(state.select(/:Worker\$command:remote:Command$/).map((each) => each.triggers[0]));
  const workers = state.listComponents("Worker");
  const instances = own.filter((each) => each.type.endsWith(":Instance") && each.name.startsWith(`${name}-`));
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
