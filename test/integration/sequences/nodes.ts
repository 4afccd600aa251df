// A model of the keys on the machines, built from the files that Pulumi really sends. The fake machines run no scripts,
// so this file repeats the decisions of components/shell/kube/encryption.sh, and must change with that script. It omits
// `encryption_refuse_write_key`, so that the program alone must protect the write key. No other script's refusals are
// modelled.
import { X509Certificate } from "node:crypto";
import { parse } from "yaml";
import type { ReceivedStep } from "../../support/pulumi/yes-machines";
import { findPrivateKeys, fingerprint, publicFingerprint } from "./fingerprints";

interface NamedKey {
  name: string;
  fingerprint: string;
}

/** The keys of an EncryptionConfiguration. The first key is the write key. */
type KeyFile = NamedKey[];

function readKeyFile(text: string | undefined): KeyFile | undefined {
  if (text === undefined) return undefined;
  const providers: { secretbox?: { keys: { name: string; secret: string }[] } }[] = parse(text).resources[0].providers;
  return providers
    .flatMap(({ secretbox }) => secretbox?.keys ?? [])
    .map(({ name, secret }) => ({ name, fingerprint: fingerprint(secret) }));
}

/** Returns the CAs of a bundle, named by subject. The first CA signs. */
function readCas(bundle = ""): NamedKey[] {
  return (bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [])
    .map((pem) => new X509Certificate(pem))
    .map(({ subject, publicKey }) => ({ name: subject, fingerprint: publicFingerprint(publicKey) }));
}

const hasName = (file: KeyFile, { name }: NamedKey) => file.some((key) => key.name === name);
const isSame = (a?: KeyFile, b?: KeyFile) => JSON.stringify(a) === JSON.stringify(b);

export class Nodes {
  /** The machines that are control-plane nodes in the configuration that is being applied. */
  listed: string[] = [];
  /** The encryption configuration of each control-plane node. */
  readonly keyFiles = new Map<string, KeyFile>();
  /** The fingerprints of each machine's private keys, by file name. */
  readonly privateKeys = new Map<string, Map<string, string>>();
  /**
   * All fingerprints that have reached a machine under the name of an encryption key, or of a cluster CA that has
   * signed. A key set that never signed may be cancelled and generated again.
   */
  readonly received = new Map<string, Set<string>>();
  /** The names of the keys that an API server may write with or that a stored Secret may need, by fingerprint. */
  readonly needed = new Map<string, string>();
  /**
   * The key that a node finds in etcd. This is the worst case: Secrets with any other key in `needed` are written just
   * after the node has checked.
   */
  private stored?: NamedKey;

  /** Applies a step to the model. Throws an error if the node refuses the step. */
  run({ machine, script, input }: ReceivedStep): void {
    const target = readKeyFile(input["security/encryption.yaml"]) ?? [];
    const before = readKeyFile(input["security/encryption-before.yaml"]);
    const [signer, ...trusted] = readCas(input["pki/ca.crt"]);
    for (const key of [
      ...target,
      ...(signer ? [signer] : []),
      ...trusted.filter(({ name }) => this.received.has(name)),
    ])
      this.received.set(key.name, (this.received.get(key.name) ?? new Set<string>()).add(key.fingerprint));
    switch (script) {
      case "control-plane/init.sh":
      case "control-plane/join.sh":
        if (this.keyFiles.has(machine)) return;
        this.join(machine, target, before);
        break;
      case "rollout/read-new-key.sh":
        this.readNewKey(machine, target, before ?? []);
        break;
      case "rollout/control-plane.sh":
        this.writeFirst(machine, target, before);
        break;
      case "rollout/rewrite-secrets.sh":
        this.rewriteSecrets(machine);
        break;
      case "control-plane/leave.sh":
      case "etcd/leave.sh":
        this.keyFiles.delete(machine);
        this.privateKeys.delete(machine);
        return;
    }
    const keys = this.privateKeys.get(machine) ?? new Map<string, string>();
    for (const [path, text] of Object.entries(input))
      for (const key of findPrivateKeys(text)) keys.set(path.replace(/^(pki|keys)\//, ""), key);
    this.privateKeys.set(machine, keys);
  }

  /** `encryption_place` */
  private join(machine: string, target: KeyFile, before?: KeyFile): void {
    this.stored ??= target[0];
    const { name } = this.stored;
    if (!hasName(target, this.stored)) throw new Error(`stored Secrets use the key ${name}; keep the old key`);
    const file = before && target[0].name !== name ? before : target;
    if (file === before && before[0].name !== name) throw new Error(`put the new key directly before ${name}`);
    this.write(machine, file);
  }

  /** `encryption_read_new` */
  private readNewKey(machine: string, target: KeyFile, before: KeyFile): void {
    const now = this.compare(machine, target);
    if (now[0].name === target[0].name) return;
    if (now.some((key) => !hasName(target, key)) || before[0].name !== now[0].name)
      throw new Error(`put the new key directly before ${now[0].name}, and keep the existing keys`);
    this.write(machine, before);
  }

  /** `encryption_write_first` */
  private writeFirst(machine: string, target: KeyFile, before?: KeyFile): void {
    const now = this.compare(machine, target);
    if (isSame(now, target)) return;
    if (!hasName(now, target[0])) throw new Error(`no API server has loaded ${target[0].name} yet`);
    this.requireLoaded([now, target, before]);
    const dropped = now.filter((key) => !hasName(target, key));
    if (this.stored && hasName(dropped, this.stored))
      throw new Error(`stored Secrets still use the key ${this.stored.name}; add the key back at the end of the list`);
    // The check of etcd proves that a key is unused only if no API server can write with the key any more.
    const writeKeys = this.listedFiles().map(([first]) => first);
    for (const key of dropped) if (!hasName(writeKeys, key)) this.needed.delete(key.fingerprint);
    this.write(machine, target);
  }

  /** rollout/rewrite-secrets.sh. With one key and no outdated Secret, the script waits for no API server. */
  private rewriteSecrets(machine: string): void {
    const file = this.keyFiles.get(machine);
    if (file === undefined || (file.length === 1 && file[0].name === this.stored?.name)) return;
    this.requireLoaded([file]);
    this.stored = file[0];
    this.needed.clear();
    this.needed.set(file[0].fingerprint, file[0].name);
  }

  /** `encryption_refuse_others`. Returns the node's current keys. */
  private compare(machine: string, target: KeyFile): KeyFile {
    const now = this.keyFiles.get(machine);
    if (now === undefined) throw new Error(`${machine} is no longer a control-plane node of this cluster`);
    for (const key of now)
      if (target.some(({ name, fingerprint }) => name === key.name && fingerprint !== key.fingerprint))
        throw new Error(`the key ${key.name} differs between the Pulumi state and ${machine}`);
    return now;
  }

  /** `encryption_loaded_everywhere` */
  private requireLoaded(allowed: (KeyFile | undefined)[]): void {
    if (!this.listedFiles().every((file) => allowed.some((each) => isSame(each, file))))
      throw new Error("timed out waiting for every API server to load the key");
  }

  private listedFiles(): KeyFile[] {
    return [...this.keyFiles].filter(([machine]) => this.listed.includes(machine)).map(([, file]) => file);
  }

  private write(machine: string, file: KeyFile): void {
    this.keyFiles.set(machine, file);
    this.needed.set(file[0].fingerprint, file[0].name);
  }
}
