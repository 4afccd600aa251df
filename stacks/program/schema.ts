import { z } from "zod";
import { clusterSchema } from "../../components/cluster/validation/schema";
import { giveUpSchema } from "../../components/membership/members";
import { importedKeysSchema } from "../../components/pki/schema";
import { machinesSchema } from "./machine-providers";

const authority = z.strictObject({ certificate: z.string(), privateKey: z.string() });
const name = z
  .string()
  .regex(/^[\w.-]{1,100}$/, {
    error: ({ input }) =>
      `"${input}" is not a valid name; allowed: up to 100 letters, digits, hyphens, underscores and periods`,
  })
  .optional()
  .describe(
    "The cluster's name, which is used in resource names, kubeconfigs and AWS tags. It cannot be changed on an " +
      "existing cluster. Set it to the stack's old name if you rename the stack. Not available for lab machines. " +
      "Default: The stack's name.",
  );

/** The schema of the stack configuration. */
export const configSchema = z.strictObject({
  machines: machinesSchema.describe("The cluster's machines, grouped by role."),
  cluster: clusterSchema
    .extend({ name })
    .describe("The cluster's settings: the name and the arguments of `KubeadmCluster`, other than the machines."),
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
        "machines than the quorum check normally permits. The entry `bastion ADDRESS` allows the removal of " +
        "machines whose bastion is lost too. Default: No machines are listed.",
    ),
  sshPrivateKey: z.string().optional(),
  sshPrivateKeyPassphrase: z.string().optional(),
  sshProxyPrivateKey: z.string().optional(),
  sshProxyPrivateKeyPassphrase: z.string().optional(),
});

/** The validated stack configuration, plus the configuration of the Pulumi providers. */
export type Config = z.infer<typeof configSchema> & { providers: { [key: string]: string } };
