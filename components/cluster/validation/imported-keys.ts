import * as pulumi from "@pulumi/pulumi";
import { CertificateMode } from "../../kubeadm/certificate-options";
import { EncryptionProvider, type ImportedKeys } from "../../kubeadm/imported-keys";
import { identity } from "../../kubeadm/security";
import type { PlainValues } from "../../machine-spec/plain-values";
import { keyMessage } from "../../pki/custom-ca";
import { noCertificate, readCertificates } from "../../util/certificates";
import { refuseProblems } from "../../util/errors";
import { checks, type Problem } from "../../util/problems";
import { knownValue } from "../../util/sdk-internals";
import type { ClusterPlan } from "./plan";

export function importedKeyProblems({ etcd, options }: ClusterPlan): Problem[] {
  const { importedKeys: keys = {}, certificates, authorities } = options;
  const { problems, check } = checks("importedKeys.");
  const needsClient = "etcdEndpoints" in options && certificates?.mode !== CertificateMode.Kubeadm;
  check(
    !("serviceAccount" in keys) || certificates?.mode !== CertificateMode.Kubeadm,
    "serviceAccount",
    "cannot be used with certificates.mode kubeadm, because that mode keeps this key on the nodes; remove it",
  );
  check(
    keys.etcdClient === undefined || ((etcd.length > 0 || needsClient) && authorities?.etcd === undefined),
    "etcdClient",
    "applies only to etcd machines whose CA is not in authorities.etcd, and to etcdEndpoints with certificates.mode pulumi; remove it",
  );
  return [...problems, ...valueProblems(keys)];
}

/** Validates the keys again after their Outputs have resolved. */
export async function checkImportedKeys(title: string, keys?: ImportedKeys): Promise<void> {
  if (keys !== undefined) refuseProblems(valueProblems(await knownValue(pulumi.output(keys))), title);
}

function valueProblems({
  serviceAccount,
  encryption = [],
  etcdClient,
  identity: first,
}: PlainValues<ImportedKeys> = {}): Problem[] {
  const { problems, check } = checks("importedKeys.");
  const checkKey = (path: string, key?: string, certificate = ""): void => {
    const message = key === undefined ? undefined : keyMessage(key, readCertificates(certificate)?.[0]);
    check(message === undefined, path, message ?? "");
  };
  checkKey("serviceAccount", serviceAccount);
  checkKey("etcdClient.privateKey", etcdClient?.privateKey, etcdClient?.certificate);
  for (const key of ["caCertificate", "certificate"] as const) {
    const text = etcdClient?.[key];
    if (text !== undefined) check(readCertificates(text) !== undefined, `etcdClient.${key}`, noCertificate(text));
  }
  if (first !== undefined) check(readCertificates(first) !== undefined, "identity", noCertificate(first));
  encryption.forEach(({ name, secret, provider = EncryptionProvider.Secretbox }, i) => {
    check(
      /^\w[\w.-]*$/.test(name) && name !== identity && encryption.findIndex((each) => each.name === name) === i,
      `encryption[${i}].name`,
      `"${name}" is not a unique key name; allowed: letters, digits, hyphens, underscores and periods`,
    );
    const sizes = provider === EncryptionProvider.Secretbox ? [32] : [16, 24, 32];
    const bytes = Buffer.from(secret ?? "", "base64");
    check(
      secret === undefined || (bytes.toString("base64") === secret && sizes.includes(bytes.length)),
      `encryption[${i}].secret`,
      `is not a key for ${provider}; expected: ${sizes.join(" or ")} bytes in base64`,
    );
  });
  return problems;
}
