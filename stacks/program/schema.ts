import { z } from "zod";
import { clusterSchema } from "../../components/cluster/validation/schema";
import { giveUpSchema } from "../../components/membership/members";
import { machinesSchema } from "./machine-providers";

const authority = z.strictObject({ certificate: z.string(), privateKey: z.string() });
/** The whole configuration. */
export const configSchema = z.strictObject({
  machines: machinesSchema.describe("The machines, by their roles in the cluster."),
  cluster: clusterSchema.describe("The cluster: what `KubeadmCluster` is told, besides machines."),
  authorities: z
    .strictObject({ cluster: authority.optional(), etcd: authority.optional(), frontProxy: authority.optional() })
    .optional()
    .describe("Custom CAs, each a certificate with its key. Default: all CAs are made."),
  giveUp: giveUpSchema
    .optional()
    .describe(
      "Machines that are lost, each as `name address`: lets a list pass that keeps no majority. Default: none.",
    ),
  sshPrivateKey: z.string().optional(),
  sshPrivateKeyPassphrase: z.string().optional(),
  sshProxyPrivateKey: z.string().optional(),
  sshProxyPrivateKeyPassphrase: z.string().optional(),
});

/** The stack's configuration, checked, and that of the providers. */
export type Config = z.infer<typeof configSchema> & { providers: { [key: string]: string } };
