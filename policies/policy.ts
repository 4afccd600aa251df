import type { PolicyConfigSchema, ResourceValidationArgs, ResourceValidationPolicy } from "@pulumi/policy";

/** What a policy says of one kind of resource: what is wrong with it, each in a message; nothing where nothing is. */
export type ResourceCheck<Config extends object = object> = (
  resource: ResourceValidationArgs,
  config: Config,
) => string[];

/** A policy, as a list of resources that it is about. */
export interface PolicyOptions<Config extends object> {
  /** Its name, by which a team switches it off or configures it. */
  name: string;
  /** What it asks for, and why. */
  description: string;
  /** What a team may configure of it, with defaults. */
  configSchema?: PolicyConfigSchema;
  /** What judges, by the types of resources. */
  judges: { [type: string]: ResourceCheck<Config> };
}

/** The type of one of our components. */
export const ours = (name: string): string => `kubeadm-ha:index:${name}`;

/** A policy that is asked of each resource before anything is made: a preview has all of its violations. */
export function policy<Config extends object>({ judges, ...about }: PolicyOptions<Config>): ResourceValidationPolicy {
  return {
    ...about,
    enforcementLevel: "mandatory",
    validateResource(resource, reportViolation) {
      const judge = Object.hasOwn(judges, resource.type) ? judges[resource.type] : undefined;
      for (const message of judge?.(resource, resource.getConfig()) ?? []) reportViolation(message);
    },
  };
}
