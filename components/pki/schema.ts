import { z } from "zod";
import { KeyAlgorithm } from "../kubeadm/certificate-options";
import { EncryptionProvider } from "../kubeadm/imported-keys";

const text = z.string();

/**
 * The schema of a user-provided CA. A field that is an unresolved Pulumi Output has the value undefined during
 * validation, so the schema requires only that both keys exist.
 */
export const customCaSchema = z
  .strictObject({ certificate: text.optional(), privateKey: text.optional() })
  .refine((ca) => "certificate" in ca, {
    path: ["certificate"],
    error: "missing; expected: the CA certificate in PEM format",
  })
  .refine((ca) => "privateKey" in ca, {
    path: ["privateKey"],
    error: "missing; expected: the CA's private key in PEM format",
  });

export const customCasSchema = z
  .strictObject({
    cluster: customCaSchema.optional(),
    etcd: customCaSchema.optional(),
    frontProxy: customCaSchema.optional(),
  })
  .optional();

/** The arguments of `Pki`. `endpoint` is optional here because it may be an unresolved Output. */
export const pkiSchema = z.strictObject({
  endpoint: text.optional(),
  clusterName: text.optional(),
  protect: z.boolean().optional(),
  externalEtcd: z.boolean().optional(),
  authorities: customCasSchema,
  keyAlgorithm: z.enum(KeyAlgorithm).optional(),
  validityDays: z.int().optional(),
  authorityValidityDays: z.int().optional(),
});

const importedCa = z.strictObject({ certificate: text, privateKey: text }).optional();

export const importedKeysSchema = z.strictObject({
  serviceAccount: text.optional(),
  encryption: z
    .array(z.strictObject({ name: text, secret: text, provider: z.enum(EncryptionProvider).optional() }))
    .optional(),
  etcdClient: z.strictObject({ caCertificate: text, certificate: text, privateKey: text }).optional(),
  keySets: z
    .array(z.strictObject({ name: text, cluster: importedCa, etcd: importedCa, frontProxy: importedCa }))
    .optional(),
  identity: text.optional(),
});
