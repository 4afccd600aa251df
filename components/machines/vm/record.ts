import { z } from "zod";

/** What the state records about a VM as soon as it exists. The CLI reads it too. Never rename or remove a field. */
export const vmRecordSchema = z.object({
  /** The provider's ID. Some providers give a VM the ID of its predecessor. */
  id: z.string(),
  /** Counts the VMs that this machine has had. */
  number: z.number(),
  /** The revision and the operating system with which the VM was created. */
  revision: z.string(),
  image: z.string().optional(),
  /** The public host key in the VM's user data. */
  firstKey: z.string(),
  /** Whether that key stays in use, as on the EC2 instances of release 0.4 and earlier. */
  keepsFirstKey: z.boolean(),
  /** The URNs that `kubeadm-ha replace` replaces, without the stack and the project, which can be renamed. */
  resources: z.array(z.string()),
  /** The one of them that is the VM. */
  vm: z.string().optional(),
  /** The hashes of the VM's outputs, by name. A different hash shows a change outside Pulumi. */
  outputs: z.record(z.string(), z.string()).optional(),
});

export type VmRecord = z.infer<typeof vmRecordSchema>;

/** The inputs that a VM of VirtualMachines has, and its addresses. Never rename or remove a field. */
export const appliedSchema = z.object({
  instanceId: z.string(),
  address: z.string(),
  port: z.number().optional(),
  privateAddress: z.string().optional(),
  inputs: z.record(z.string(), z.string()),
  /** Whether the hashes are those of user data that contains `cloudInit` unchanged. Release 0.5 rewrote that text. */
  hasRawCloudInit: z.boolean().optional(),
});

export type AppliedInputs = z.infer<typeof appliedSchema>;
