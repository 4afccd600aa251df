// `extraArgs`, `extraEnvs` and `patches` may contain Outputs, so part of their validation waits for the values.

import * as pulumi from "@pulumi/pulumi";
import type { ControlPlaneOptions } from "../../kubeadm/options";
import type { ResolvedInputs, SecretOption } from "../../kubeadm/resolved-options";
import { hasDeferredValues, maskSecrets } from "../../remote/secrets";
import { userError } from "../../util/errors";
import { type Problem, problemText } from "../../util/problems";
import { knownValue } from "../../util/sdk-internals";

const parts = ["apiServer", "controllerManager", "scheduler", "etcd"] as const;

type SecretOptions = Pick<ControlPlaneOptions, SecretOption>;

/** Arguments in which `extraArgs`, `extraEnvs` and `patches` contain no Outputs. */
export type WithPlainOptions<Args> = Omit<Args, SecretOption> & Pick<ResolvedInputs, SecretOption & keyof Args>;

/** Returns the arguments without the flags, environment variables and patches that are Outputs or Promises. */
export function withoutDeferredOptions<Args extends SecretOptions>(args: Args): WithPlainOptions<Args> {
  const plain = (map: unknown) =>
    hasDeferredValues(map)
      ? Object.fromEntries(isPlainObject(map) ? Object.entries(map).filter(([, each]) => !hasDeferredValues(each)) : [])
      : map;
  const changed = parts.flatMap((key) => {
    const part = args[key];
    if (!isPlainObject(part) || !hasDeferredValues([part.extraArgs, part.extraEnvs])) return [];
    return [[key, { ...part, extraArgs: plain(part.extraArgs), extraEnvs: plain(part.extraEnvs) }]];
  });
  return {
    ...args,
    ...Object.fromEntries(changed),
    ...(hasDeferredValues(args.patches) ? { patches: undefined } : {}),
  };
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/**
 * Validates the arguments again after the Outputs in `extraArgs`, `extraEnvs` and `patches` resolve. A preview skips
 * this check if the values are unknown. To keep secrets out of the error messages, a failed validation is repeated with
 * placeholders instead of the secrets, and only those messages are shown.
 */
export async function checkDeferredOptions<Args extends SecretOptions>(
  title: string,
  args: Args,
  findProblems: (args: WithPlainOptions<Args>) => Problem[],
): Promise<void> {
  const keys = [...parts, "patches" as const].filter((key) => hasDeferredValues(args[key]));
  if (keys.length === 0) return;
  const options = Object.fromEntries(keys.map((key) => [key, args[key]]));
  const resolved = await knownValue(pulumi.output(options));
  const problemsWith = (values: unknown) => findProblems(Object.assign(withoutDeferredOptions(args), values));
  const problems = resolved === undefined ? [] : problemsWith(resolved);
  if (problems.length === 0) return;
  const masked = problemsWith(await maskSecrets(options));
  const shown = problems.map(
    ({ path }) =>
      masked.find((each) => each.path === path && !path.endsWith(".patch")) ?? {
        path,
        message:
          "is not valid, and the reason is hidden because the value may be a secret; to see the reason, run " +
          "'pulumi preview' with a plain value that does not contain the secret",
      },
  );
  throw userError(problemText(shown, title));
}
