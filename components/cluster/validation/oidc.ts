import type { OidcOptions } from "../../kubeadm/security-options";
import type { PlainValues } from "../../machine-spec/plain-values";
import { noCertificate, readCertificates } from "../../util/certificates";
import type { Check } from "../../util/problems";
import { type ClusterPlan, defaultDnsDomain } from "./plan";

/**
 * Validates the OIDC provider against kube-apiserver's rules:
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
 */
export function oidcChecks(oidc: PlainValues<OidcOptions>, options: ClusterPlan["options"], check: Check): void {
  const { issuerUrl: issuer, caCertificate: ca } = oidc;
  const at = (key: string) => `security.oidc.${key}`;
  check(
    issuer === undefined || (/^https:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/.test(issuer) && URL.canParse(issuer)),
    at("issuerUrl"),
    `"${issuer}" is not a valid issuer; expected: an https:// URL without credentials, query or fragment`,
  );
  check(
    issuer !== serviceAccountIssuer(options),
    at("issuerUrl"),
    `"${issuer}" is the cluster's service account issuer; expected: the issuer URL of your OIDC provider`,
  );
  if (ca !== undefined) check(readCertificates(ca) !== undefined, at("caCertificate"), noCertificate(ca));
  check(oidc.clientId !== "", at("clientId"), "is empty; expected: the client ID that tokens are issued for");
  check(
    oidc.usernameClaim !== "",
    at("usernameClaim"),
    "is empty; expected: the claim that holds the username, such as sub",
  );
  check(
    !Object.keys(oidc.requiredClaims ?? {}).includes(""),
    at("requiredClaims"),
    "has an empty claim name; expected: a map of claim names to values",
  );
}

function serviceAccountIssuer({ dnsDomain = defaultDnsDomain, apiServer }: ClusterPlan["options"]): string {
  const flags: Record<string, string> = apiServer?.extraArgs ?? {};
  return flags["service-account-issuer"] ?? `https://kubernetes.default.svc.${dnsDomain}`;
}
