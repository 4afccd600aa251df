import { z } from "zod";
import { poolSchema } from "../../../components/machine-spec/schema";

const text = z.string();

/** Returns the schemas of the machine lists under the `machines` key, given the schema of one machine. */
export const lists = <Machine extends z.ZodType>(machine: Machine) => ({
  controlPlanes: z.array(machine),
  loadBalancers: z.array(machine).default([]),
  etcd: z.array(machine).default([]),
  workerPools: z.array(poolSchema(machine)).default([]),
});

/** The fields of a machine that configure its Kubernetes Node. */
export const nodeFields = {
  labels: z.record(text, text).optional(),
  zone: text.optional(),
  region: text.optional(),
  providerId: text.optional(),
  dnsNames: z.array(text).optional(),
  extraAddresses: z.array(text).optional(),
};

/** The prefixes of paths in validation messages about a stack configuration. */
export const configPaths = { machines: "machines.", options: "cluster." };
