import type { InstallOptions } from "../../host/options";
import { isAt, isRegistry } from "../../host/registries";
import type { PlainValues } from "../../machine-spec/plain-values";
import { isHttpAddress } from "../../util/addresses";
import { noCertificate, readCertificates } from "../../util/certificates";
import type { Check } from "../../util/problems";

const examples = "examples: registry.k8s.io, registry.example.com:5000";

/** Validates the registry mirrors and registry settings for containerd. */
export function registryChecks(
  { registryMirrors = {}, registries = [] }: PlainValues<InstallOptions>,
  check: Check,
): void {
  for (const [registry, mirror] of Object.entries(registryMirrors)) {
    const key = `registryMirrors.${registry}`;
    check(isRegistry(registry), key, `"${registry}" is not a registry host; ${examples}`);
    check(isHttpAddress(mirror), key, `"${mirror}" is not an http(s) URL`);
    check(
      !hasCredentials(mirror),
      key,
      `"${mirror}" contains credentials; move them to an install.registries entry for the mirror's host`,
    );
  }
  registries.forEach((registry, i) => {
    const { host, ca, skipVerify = false } = registry;
    const at = (key: string) => `registries[${i}].${key}`;
    check(isRegistry(host), at("host"), `"${host}" is not a registry host; ${examples}`);
    const first = registries.findIndex((other) => other.host === host);
    check(first === i, at("host"), `"${host}" is also listed in registries[${first}]; merge the two entries`);
    if (ca !== undefined) check(readCertificates(ca) !== undefined, at("ca"), noCertificate(ca));
    check(
      !skipVerify || !("ca" in registry),
      at("skipVerify"),
      "is true, so ca would be ignored; remove skipVerify to verify the registry with that CA, or remove ca",
    );
    loginChecks(registry, Object.values(registryMirrors), (ok, key, message) => check(ok, at(key), message));
  });
}

/**
 * Validates a registry's username and password. An option that is an unresolved Pulumi Output has the value undefined
 * here, so the `in` operator is used to check whether an option is set.
 */
function loginChecks(
  registry: NonNullable<PlainValues<InstallOptions>["registries"]>[number],
  mirrors: string[],
  check: Check,
): void {
  const { host, username, password } = registry;
  const hasPassword = "password" in registry;
  check(
    hasPassword || !("username" in registry),
    "password",
    `missing; expected: the password for username "${username}"`,
  );
  check(
    !hasPassword || "username" in registry,
    "username",
    "missing; expected: the username that the password belongs to",
  );
  check(
    username === undefined || /^[^:\p{Cc}]+$/u.test(username),
    "username",
    `${JSON.stringify(username)} is not a valid username; it must not be empty or contain colons or control characters`,
  );
  check(
    password === undefined || /^\P{Cc}+$/u.test(password),
    "password",
    "is empty, or contains a line break or another control character; expected: only the password, on one line",
  );
  const httpMirror = mirrors.find((mirror) => mirror.startsWith("http://") && isAt(mirror, host));
  check(
    !hasPassword || httpMirror === undefined,
    "password",
    `would be sent unencrypted to "${httpMirror}"; expected: an https URL in registryMirrors`,
  );
}

function hasCredentials(address: string): boolean {
  return /^\w+:\/\/[^/]*@/.test(address);
}
