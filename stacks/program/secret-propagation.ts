import * as pulumi from "@pulumi/pulumi";
import { leaveConfigSecretsToProgram } from "../../components/remote/secrets";
import { registerGuessableSecret } from "../../components/util/fingerprint";
import { filterOutputs } from "../../components/util/sdk-internals";
import { hasSecret, type SecretText } from "./secrets";

/** Command inputs that are large and always secret, so they are not searched for secret strings. */
const alwaysSecret = ["connection", "stdin"];

/**
 * Returns a function that marks every string that contains one of the secrets as a Pulumi secret. Outputs are checked
 * when they resolve. Matching by content keeps a value secret wherever it is copied, without help from the code in
 * between.
 */
export function keepSecret(secrets: SecretText[]): <T>(value: T) => T {
  const has = hasSecret(secrets);
  const hasAny = (value: unknown): boolean => {
    if (typeof value === "string") return has(value);
    // Search object keys too. `triggers` has file paths as keys, and a path may contain a secret registry name.
    return typeof value === "object" && value !== null && Object.entries(value).flat().some(hasAny);
  };
  const markSecrets = (value: unknown): unknown => {
    if (typeof value === "string") return has(value) ? pulumi.secret(value) : value;
    if (pulumi.Output.isInstance(value) || value instanceof Promise)
      return pulumi.output(value).apply((known) => (hasAny(known) ? pulumi.secret(known) : known));
    if (Array.isArray(value)) return value.map(markSecrets);
    if (value === null || typeof value !== "object" || Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, alwaysSecret.includes(key) ? each : markSecrets(each)]),
    );
  };
  return secrets.length === 0 ? (value) => value : <T>(value: T) => markSecrets(value) as T;
}

/** Applies {@link keepSecret} to every resource in the stack. */
export function keepSecretInStack(secrets: SecretText[]): void {
  leaveConfigSecretsToProgram();
  for (const { text } of secrets) registerGuessableSecret(text);
  if (secrets.length > 0) pulumi.runtime.registerStackTransformation(keepSecretInResource(secrets));
}

/** A transformation that applies {@link keepSecret} to a resource's inputs and to a component's outputs. */
export function keepSecretInResource(secrets: SecretText[]): pulumi.ResourceTransformation {
  const markSecrets = keepSecret(secrets);
  return ({ resource, props, opts }) => {
    filterOutputs(resource, markSecrets);
    return { props: markSecrets(props), opts };
  };
}
