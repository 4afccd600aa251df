import { z } from "zod";
import { clusterSchema } from "../../components/cluster/validation/schema";
import { giveUpSchema } from "../../components/membership/members";
import { importedKeysSchema } from "../../components/pki/schema";
import { machinesSchema } from "./machine-providers";

const authority = z.strictObject({ certificate: z.string(), privateKey: z.string() });
/** The schema of the stack configuration. */
export const configSchema = z.strictObject({
  machines: machinesSchema.describe("The cluster's machines, grouped by role."),
  cluster: clusterSchema.describe("The cluster's settings: the arguments of `KubeadmCluster` other than the machines."),
  authorities: z
    .strictObject({ cluster: authority.optional(), etcd: authority.optional(), frontProxy: authority.optional() })
    .optional()
    .describe("Your own CAs, each as a certificate and its private key. Default: All CAs are generated."),
  importedKeys: importedKeysSchema
    .optional()
    .describe("Existing keys, other than the CAs in `authorities`. Default: All keys are generated."),
  giveUp: giveUpSchema
    .optional()
    .describe(
      "Machines that are permanently lost, each as `name address`. This allows one update to replace or remove more " +
        "machines than the quorum check normally permits. Default: No machines are listed.",
    ),
  sshPrivateKey: z.string().optional(),
  sshPrivateKeyPassphrase: z.string().optional(),
  sshProxyPrivateKey: z.string().optional(),
  sshProxyPrivateKeyPassphrase: z.string().optional(),
});

/** The validated stack configuration, plus the configuration of the Pulumi providers. */
export type Config = z.infer<typeof configSchema> & { providers: { [key: string]: string } };
