// Reads key material from the machines, as fingerprints.
import { createHash, createPrivateKey } from "node:crypto";
import { parse } from "yaml";
import type { Any, Lab } from "../../support/cluster/lab";

const digest = (content: string | Buffer) => createHash("sha256").update(content).digest("hex").slice(0, 12);

/** The keys in a node's encryption configuration, as "NAME FINGERPRINT". */
export async function readEncryptionKeys(lab: Lab, node: string): Promise<string[]> {
  const { providers } = parse(await lab.on(node, "cat /etc/kubernetes/security/encryption.yaml")).resources[0];
  const keys = providers.flatMap((provider: Any) => Object.values<Any>(provider)[0]?.keys ?? []);
  return keys.map(({ name, secret }: Any) => `${name} ${digest(secret)}`);
}

/** The names of the keys that encrypt the Secrets in a node's etcd member. */
export async function readKeysInUse(lab: Lab, node: string): Promise<string[]> {
  const { kvs = [] } = await lab.etcd(node, "get", "--prefix", "--consistency=s", "/registry/secrets/");
  return [...new Set<string>(kvs.map(({ value }: Any) => atob(value).split(":")[4]))];
}

/** Maps the fingerprint of each private key in the kubeconfig and on the machines to the key's place. */
export async function readPrivateKeys(lab: Lab, machines: string[]): Promise<Map<string, string>> {
  const script = `for file in $(find /etc/kubernetes /var/lib/kubelet/pki -name '*.key' -o -name '*-current.pem'); do
      echo "$file $(base64 -w0 $file)"
    done
    grep -rH client-key-data /etc/kubernetes | sed 's/: *client-key-data://' || true`;
  const files = [["the kubeconfig", `${lab.client.key}`]];
  for (const machine of machines)
    for (const [, file, content] of (await lab.on(machine, script)).matchAll(/^(\S+) (\S+)$/gm))
      files.push([`${file} on ${machine}`, atob(content)]);
  return new Map(
    files.map(([place, pem]) => [digest(createPrivateKey(pem).export({ type: "pkcs8", format: "der" })), place]),
  );
}
