// Finds the keys in a Pulumi state that was exported with --show-secrets.
import { createHash } from "node:crypto";
import type { StateOf } from "../../support/pulumi/plans";
import { findPrivateKeys, fingerprint } from "./fingerprints";

export interface State {
  urns: string[];
  /** The fingerprints of the keys that encrypt Secrets. */
  encryptionKeys: Set<string>;
  /**
   * The other private keys by fingerprint, each with the name of a resource that holds it. The compressed `stdin` of a
   * step is not searched: a step that ran once keeps its first input, and never sends that input again.
   */
  privateKeys: Map<string, string>;
  /** The names of the resources that hold a key outside a secret. */
  exposed: string[];
}

interface Leaf {
  text: string;
  isSecret: boolean;
}

/** The property that marks a secret in Pulumi's state format. */
const signature = "4dabf18193072939515e22adb298388d";

function listStrings(value: unknown, isSecret = false): Leaf[] {
  if (typeof value === "string") return [{ text: value, isSecret }];
  if (typeof value !== "object" || value === null) return [];
  if (signature in value && "plaintext" in value) return listStrings(JSON.parse(`${value.plaintext}`), true);
  return Object.values(value).flatMap((each) => listStrings(each, isSecret));
}

export function readState(exported: string): State {
  const resources: StateOf[] = JSON.parse(exported).deployment.resources ?? [];
  const isEncryptionKey = ({ urn }: StateOf) => urn.includes(":EncryptionKeys$tls:");
  const nameOf = ({ urn }: StateOf) => urn.split("::")[3];
  // components/pki/encryption-keys.ts derives each encryption key in this way.
  const secrets = resources
    .filter(isEncryptionKey)
    .map(({ outputs }) => createHash("sha256").update(listStrings(outputs.privateKeyPem)[0].text).digest("base64"));
  const isExposed = ({ text, isSecret }: Leaf) =>
    !isSecret &&
    // `end_of_files` marks the compressed input of a step, which may contain keys.
    (/PRIVATE KEY-----|client-key-data|end_of_files/.test(text) || secrets.some((secret) => text.includes(secret)));
  const state: State = {
    urns: resources.map(({ urn }) => urn),
    encryptionKeys: new Set(secrets.map(fingerprint)),
    privateKeys: new Map(),
    exposed: [],
  };
  for (const resource of resources) {
    const strings = listStrings(resource);
    if (strings.some(isExposed)) state.exposed.push(nameOf(resource));
    if (isEncryptionKey(resource)) continue;
    for (const key of strings.flatMap(({ text }) => findPrivateKeys(text)))
      state.privateKeys.set(key, nameOf(resource));
  }
  return state;
}
