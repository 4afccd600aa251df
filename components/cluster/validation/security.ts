import { activeFeatures, encryptionKeys, identity } from "../../kubeadm/security";
import { isDnsLabel } from "../../util/addresses";
import { checks, type Problem } from "../../util/problems";
import { policyProblem } from "./audit-policy";
import { oidcChecks } from "./oidc";
import type { ClusterPlan, Paths } from "./plan";

/**
 * Returns the `security` option that controls a kube-apiserver flag. If such a flag were also set in `extraArgs`, the
 * API server would fail to start or would not apply the option.
 */
function findOwningOption(flag: string, active: ReturnType<typeof activeFeatures>): string | undefined {
  const owners: Record<string, string | undefined> = {
    // The health checks need anonymous requests.
    "anonymous-auth": "anonymousPaths",
    "encryption-provider-config": "encryption.keys",
    "encryption-provider-config-automatic-reload": "encryption.keys",
    ...(active.hardening && { "kubelet-certificate-authority": "kubeletServingCertificates" }),
    ...(active.authentication && { "authentication-config": "oidc" }),
    ...(active.podSecurity && { "admission-control-config-file": "podSecurity" }),
    ...(active.audit && { "audit-policy-file": "audit.policy" }),
    ...(active.tls && { "tls-min-version": "tlsMinVersion" }),
  };
  return owners[flag.startsWith("oidc-") ? "authentication-config" : flag];
}

/** Validates the `security` options, and rejects flags and kubelet fields that conflict with them. */
export function securityProblems({ options }: ClusterPlan, paths: Paths): Problem[] {
  const { problems, check } = checks(paths.options);
  const { security = {} } = options;
  const active = activeFeatures(security);
  const keys = encryptionKeys(security);
  check(
    keys.length > 0,
    "security.encryption.keys",
    `is empty; expected: at least one key name, or only "${identity}" to disable encryption`,
  );
  keys.forEach((key, i) => {
    const path = `security.encryption.keys[${i}]`;
    check(
      isDnsLabel(key) || (options.importedKeys?.encryption ?? []).some(({ name }) => name === key),
      path,
      `"${key}" is not a valid key name; allowed: lowercase letters, digits and hyphens (not first or last)`,
    );
    check(keys.indexOf(key) === i, path, `"${key}" is listed twice; remove the duplicate`);
  });
  const problem = security.audit?.policy === undefined ? undefined : policyProblem(security.audit.policy);
  check(problem === undefined, "security.audit.policy", problem ?? "");
  if (security.oidc) oidcChecks(security.oidc, options, check);
  const exempt = security.podSecurity?.exemptNamespaces ?? [];
  exempt.forEach((namespace, i) => {
    const path = `security.podSecurity.exemptNamespaces[${i}]`;
    check(isDnsLabel(namespace), path, `"${namespace}" is not a valid namespace name; example: ingress-nginx`);
    check(
      namespace !== "kube-system" && exempt.indexOf(namespace) === i,
      path,
      `"${namespace}" is ${namespace === "kube-system" ? "always exempt" : "listed twice"}; remove this entry`,
    );
  });
  security.anonymousPaths?.forEach((path, i) => {
    check(
      /^\/[^\s*?#]*$/.test(path),
      `security.anonymousPaths[${i}]`,
      `"${path}" must be an exact URL path that starts with a slash, without wildcards; example: /healthz`,
    );
  });
  for (const flag of Object.keys(options.apiServer?.extraArgs ?? {})) {
    const option = findOwningOption(flag, active);
    check(option === undefined, `apiServer.extraArgs.${flag}`, `cannot be set here; use security.${option} instead`);
  }
  const set = options.kubelet ?? {};
  for (const [field, option] of [
    ["serverTLSBootstrap", "kubeletServingCertificates"],
    ...(active.tls ? [["tlsMinVersion", "tlsMinVersion"]] : []),
  ]) {
    check(!(field in set), `kubelet.${field}`, `cannot be set here; use security.${option} instead`);
  }
  return problems;
}
