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
});

export type VmRecord = z.infer<typeof vmRecordSchema>;
