import { EncryptionProvider } from "../../../components/kubeadm/imported-keys";
import { encryptionConfiguration, identity } from "../../../components/kubeadm/security";
import { parseYaml } from "../../../components/util/yaml";
import type { Json } from "../json";

/** The keys that encrypt a cluster's Secrets. */
export interface Encryption {
  /** The value of `security.encryption.keys`. */
  names: string[];
  /** The value of `importedKeys.encryption`. */
  keys: { name: string; secret: string; provider?: EncryptionProvider }[];
}

/** Reads a parsed EncryptionConfiguration. Returns the end of a sentence if it cannot be imported. */
export function parseEncryption(configuration: Json): Encryption | string {
  const entries: Json[] = configuration?.resources;
  if (!Array.isArray(entries)) return "cannot be read; expected: a file in a hostPath volume of the API server";
  const others = entries.flatMap(({ resources }) => resources).filter((resource) => resource !== "secrets");
  if (others.length > 0)
    return `also covers ${others.join(", ")}; expected: only secrets; decrypt the other resources first`;
  const providers = entries.flatMap((entry) => entry.providers).flatMap((each) => Object.entries<Json>(each));
  const found: Encryption = { names: [], keys: [] };
  for (const [kind, settings] of providers) {
    const provider = Object.values(EncryptionProvider).find((each) => each === kind);
    if (kind === identity) found.names.push(identity);
    else if (provider === undefined)
      return `uses the provider ${kind}, whose keys cannot be imported; expected: secretbox, aescbc or aesgcm`;
    for (const { name, secret } of settings?.keys ?? []) {
      found.names.push(`${name}`);
      found.keys.push({
        name: `${name}`,
        secret: `${secret}`.trim(),
        ...(provider !== EncryptionProvider.Secretbox && { provider }),
      });
    }
  }
  return found;
}

/** Reads a file that kubeadm-ha has written. */
export function ownEncryption(text = ""): Encryption {
  const parsed = parseYaml(text, { single: true });
  const found = parseEncryption("documents" in parsed ? parsed.documents[0] : undefined);
  if (typeof found === "string") throw new Error(`the cluster's encryption.yaml ${found}`);
  return found;
}

/** Renders the file that the stack will apply. */
export function renderEncryption({ names, keys }: Encryption): string {
  return encryptionConfiguration(names, Object.fromEntries(keys.map(({ name, secret }) => [name, secret])), keys);
}
