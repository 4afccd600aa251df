// An issued kubeconfig is a client certificate for a unique user, and a binding whose name describes that user.
import { randomBytes } from "node:crypto";
import { seconds } from "../../../components/util/duration";
import { visible } from "../../../components/util/problems";

/** An entry of `kubeadm-ha kubeconfig list --output json`. */
export interface Credential {
  /** The person or pipeline. */
  name: string;
  /** The Kubernetes user, as it appears in the audit log. */
  user: string;
  /** The name of the RoleBinding or ClusterRoleBinding. */
  binding: string;
  expires: string;
  role?: string;
  /** Omitted if the role applies to the whole cluster. */
  namespace?: string;
}

/** A certificate's common name has at most 64 characters, including our prefix and suffix. */
const namePattern = "[a-z0-9][a-z0-9@._-]{0,39}";
const bindingPattern = new RegExp(`^(kubeadm-ha:(${namePattern}):[0-9a-f]{12}):(\\d{1,11})$`);

export function newCredential(name: string, lifetime: number): Credential {
  if (name.startsWith("system:"))
    throw new Error(`the name "${visible(name)}" is reserved for Kubernetes; choose a name without "system:"`);
  const expires = Math.ceil(Date.now() / 1000 + lifetime);
  const [credential] = parseCredential(`kubeadm-ha:${name}:${randomBytes(6).toString("hex")}:${expires}`);
  if (credential === undefined)
    throw new Error(
      `the name "${visible(name)}" is invalid; allowed: up to 40 lowercase letters, digits and the characters @ . _ -, ` +
        "starting with a letter or digit",
    );
  return credential;
}

/** Returns nothing for a binding that the command did not create. */
export function parseCredential(binding: string): Credential[] {
  const [, user, name, time] = bindingPattern.exec(binding) ?? [];
  if (user === undefined) return [];
  return [{ name, user, binding, expires: new Date(Number(time) * 1000).toISOString().replace(".000", "") }];
}

export function hasExpired({ expires }: Credential): boolean {
  return Date.parse(expires) <= Date.now();
}

/** Validates `--ttl`, and returns it in seconds. */
export function parseLifetime(ttl: string): number {
  const lifetime = Math.round(seconds(ttl));
  if (lifetime >= 60 && lifetime <= 720 * 3600) return lifetime;
  throw new Error(`--ttl "${visible(ttl)}" is invalid; expected: a duration from 1m to 720h, such as 8h`);
}
