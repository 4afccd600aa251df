import type { PolicyConfigSchema, ResourceValidationArgs, ResourceValidationPolicy } from "@pulumi/policy";

/** Checks one resource. Returns one message per violation, or an empty array if the resource complies. */
export type ResourceCheck<Config extends object = object> = (
  resource: ResourceValidationArgs,
  config: Config,
) => string[];

/** The definition of a policy, with one check per resource type. */
export interface PolicyOptions<Config extends object> {
  /** The name by which users configure or disable the policy. */
  name: string;
  /** What the policy requires, and why. */
  description: string;
  /** The policy's settings and their defaults. */
  configSchema?: PolicyConfigSchema;
  /** The checks, by resource type. */
  judges: { [type: string]: ResourceCheck<Config> };
}

/** The Pulumi type token of one of our components. */
export const ours = (name: string): string => `kubeadm-ha:index:${name}`;

/** Creates a policy that validates each resource before it is created, so a preview reports all violations. */
export function policy<Config extends object>({ judges, ...about }: PolicyOptions<Config>): ResourceValidationPolicy {
  return {
    ...about,
    enforcementLevel: "mandatory",
    validateResource(resource, reportViolation) {
      const check = Object.hasOwn(judges, resource.type) ? judges[resource.type] : undefined;
      for (const message of check?.(resource, resource.getConfig()) ?? []) reportViolation(message);
    },
  };
}
