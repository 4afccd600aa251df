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

/** Arguments whose flags, variables and patches are plain values. */
export type WithPlainOptions<Args> = Omit<Args, SecretOption> & Pick<ResolvedInputs, SecretOption & keyof Args>;

/** Arguments without the flags, variables and patches that are not resolved yet. */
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
 * Validates the arguments again once these options are resolved. A preview skips this if it does not know them. The
 * messages come from a second validation with placeholders, so they cannot contain a secret.
 */
export async function checkDeferredOptions<Args extends SecretOptions>(
  title: string,
  args: Args,
  problemsOf: (args: WithPlainOptions<Args>) => Problem[],
): Promise<void> {
  const keys = [...parts, "patches" as const].filter((key) => hasDeferredValues(args[key]));
  if (keys.length === 0) return;
  const options = Object.fromEntries(keys.map((key) => [key, args[key]]));
  const resolved = await knownValue(pulumi.output(options));
  const problemsWith = (values: unknown) => problemsOf(Object.assign(withoutDeferredOptions(args), values));
  const problems = resolved === undefined ? [] : problemsWith(resolved);
  if (problems.length === 0) return;
  const masked = problemsWith(await maskSecrets(options));
  const shown = problems.map(
    ({ path }) =>
      masked.find((each) => each.path === path && !path.endsWith(".patch")) ?? {
        path,
        message: "is not valid, and may be a secret; to see the reason, preview it as a plain value without the secret",
      },
  );
  throw userError(problemText(shown, title));
}
