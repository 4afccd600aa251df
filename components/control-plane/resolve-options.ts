import * as pulumi from "@pulumi/pulumi";
import type { ControlPlaneOptions } from "../kubeadm/options";
import type { ResolvedInputs, SecretOption } from "../kubeadm/resolved-options";
import { resolveOptions } from "../remote/secrets";

/** Resolves the control-plane options that may be Pulumi outputs, and returns only those options. */
export function resolvedOptions(
  options: ControlPlaneOptions,
): pulumi.Output<{ [Key in SecretOption | "extraSans" | "security"]: ResolvedInputs[Key] }> {
  const { extraSans, security, apiServer, controllerManager, scheduler, etcd, patches } = options;
  const mayBeSecret = resolveOptions({ apiServer, controllerManager, scheduler, etcd, patches });
  return pulumi
    .all([extraSans, security?.oidc, mayBeSecret])
    .apply(([extraSans, oidc, rest]) => ({ ...rest, extraSans, security: security && { ...security, oidc } }));
}
