// Reads `cluster.security` back from the API server's flags and from the files that they name.
import { parse } from "yaml";
import { auditPolicy } from "../../../components/kubeadm/audit-policy";
import type { ResolvedSecurity } from "../../../components/kubeadm/resolved-options";
import {
  activeFeatures,
  alwaysExemptNamespaces,
  clusterInfo,
  goTlsName,
  healthPaths,
  securityDefaults,
  securityDirectory,
} from "../../../components/kubeadm/security";
import { type AuditOptions, type PodSecurityOptions, TlsVersion } from "../../../components/kubeadm/security-options";
import type { Texts } from "../../lib/backups/archive";
import { withoutEmpty } from "../../lib/json";
import { withoutDefaults } from "../compare";
import type { ClusterFacts } from "../facts";
import { valuesByName } from "../objects";

interface AdmissionConfiguration {
  plugins: {
    configuration: { defaults: Omit<PodSecurityOptions, "exemptNamespaces">; exemptions: { namespaces: string[] } };
  }[];
}

interface AuthenticationConfiguration {
  anonymous?: { conditions?: { path: string }[] };
  jwt?: JwtAuthenticator[];
}

interface JwtAuthenticator {
  issuer: { url: string; audiences: string[]; certificateAuthority?: string };
  claimValidationRules?: { claim: string; requiredValue: string }[];
  claimMappings: { username: ClaimMapping; groups?: ClaimMapping };
}

interface ClaimMapping {
  claim: string;
  prefix: string;
}

export function isSecurityFile(path = ""): boolean {
  return path.startsWith(`${securityDirectory}/`);
}

export function securityOptions({ configuration, kubelet }: ClusterFacts, files: Texts): ResolvedSecurity {
  const flags = valuesByName(configuration.apiServer?.extraArgs);
  const read = (flag: string): string | undefined =>
    isSecurityFile(flags[flag]) ? files[flags[flag].replace(securityDirectory, "security")] : undefined;
  const admission: AdmissionConfiguration | null = parse(read("admission-control-config-file") ?? "");
  const authentication: AuthenticationConfiguration | null = parse(read("authentication-config") ?? "");
  const paths = authentication?.anonymous?.conditions?.slice(healthPaths.length).map(({ path }) => path);
  const [jwt] = authentication?.jwt ?? [];
  const tokenJoin = paths?.at(-1) === clusterInfo || undefined;
  const hardening = admission !== null && paths !== undefined && "service-account-extend-token-expiration" in flags;
  const tlsVersion = Object.values(TlsVersion).find((version) => goTlsName(version) === flags["tls-min-version"]);
  const options: ResolvedSecurity = {
    hardening,
    audit: auditOptions(read("audit-policy-file"), flags),
    podSecurity: admission ? podSecurityOptions(admission) : undefined,
    anonymousPaths: tokenJoin ? paths?.slice(0, -1) : paths,
    tokenJoin,
    tlsMinVersion: kubelet.tlsMinVersion ? tlsVersion : undefined,
    kubeletServingCertificates: kubelet.serverTLSBootstrap === true,
    oidc: jwt && oidcOptions(jwt),
  };
  const chosen = withoutDefaults(options, defaultOptions(hardening));
  // Without hardening, even an empty list limits anonymous requests to the health endpoints.
  return { ...chosen, ...(!hardening && paths && { anonymousPaths: options.anonymousPaths }) };
}

/** Without hardening, an option activates its feature, so the option must stay even if it has the default value. */
function defaultOptions(hardening: boolean): ResolvedSecurity {
  const { audit, podSecurity, tlsMinVersion, kubeletServingCertificates } = securityDefaults;
  return {
    hardening: activeFeatures().hardening,
    audit: { enabled: activeFeatures({ hardening }).audit, policy: auditPolicy(), ...audit },
    kubeletServingCertificates,
    ...(hardening && { podSecurity, tlsMinVersion }),
  };
}

function auditOptions(policy: string | undefined, flags: Texts): AuditOptions {
  if (policy === undefined) return { enabled: false };
  const [maxAge, maxBackups, maxSize] = ["age", "backup", "size"].map((name) => Number(flags[`audit-log-max${name}`]));
  return { enabled: true, policy, maxAge, maxBackups, maxSize };
}

function podSecurityOptions({ plugins: [{ configuration }] }: AdmissionConfiguration): PodSecurityOptions {
  const { enforce, audit, warn } = configuration.defaults;
  const exemptNamespaces = configuration.exemptions.namespaces.slice(alwaysExemptNamespaces.length);
  return { enforce, audit, warn, exemptNamespaces };
}

function oidcOptions({ issuer, claimValidationRules = [], claimMappings }: JwtAuthenticator): ResolvedSecurity["oidc"] {
  const { username, groups } = claimMappings;
  return withoutEmpty({
    issuerUrl: issuer.url,
    clientId: issuer.audiences[0],
    caCertificate: issuer.certificateAuthority,
    usernameClaim: username.claim,
    usernamePrefix: username.prefix,
    groupsClaim: groups?.claim,
    groupsPrefix: groups?.prefix,
    requiredClaims: Object.fromEntries(claimValidationRules.map(({ claim, requiredValue }) => [claim, requiredValue])),
  });
}
