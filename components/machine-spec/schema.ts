import { z } from "zod";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import type { MachineWithPath } from "./checks";
import { TaintEffect } from "./worker-pool";

const text = z.string();
/** A string that may be an Output, which `plainValues` has replaced with undefined. */
const input = text.optional();
const login = { user: input, port: z.int().optional(), privateKey: input, privateKeyPassphrase: input, hostKey: input };

/** The schema of a machine in which `plainValues` has replaced all Outputs with undefined. */
const machineSchema = z.strictObject({
  name: text,
  address: input,
  privateAddress: input,
  secondAddress: input,
  instanceId: input,
  incarnation: input,
  labels: z.record(text, text).optional(),
  zone: input,
  region: input,
  providerId: input,
  dnsNames: z.array(input).optional(),
  extraAddresses: z.array(input).optional(),
  disposable: z.boolean().optional(),
  aws: z
    .strictObject({
      instanceType: text,
      architecture: text,
      zone: text,
      subnet: text,
      vpcCidr: text,
      networkLoadBalancer: z.boolean(),
    })
    .optional(),
  ssh: z
    .strictObject({
      ...login,
      proxy: z.strictObject({ ...login, host: input }).optional(),
      dialErrorLimit: z.int().optional(),
    })
    .optional(),
});

/** The schema of a worker pool, given the schema of one machine. */
export const poolSchema = <Machine extends z.ZodType>(machine: Machine) =>
  z.strictObject({
    name: text,
    labels: z.record(text, text).optional(),
    taints: z.array(z.strictObject({ key: text, value: text.optional(), effect: z.enum(TaintEffect) })).optional(),
    kubelet: z.record(text, z.any()).optional(),
    extraPackages: z.array(text).optional(),
    machines: z.array(machine),
  });

/** The schema of a worker pool that does not check the pool's machines, because they are validated separately. */
const anyPool = poolSchema(z.any());

/**
 * Checks the types of machines and pools at run time. Not every program is type-checked, and configuration values never
 * are. The other machine checks assume that this check has passed.
 */
export function machineShapeProblems(machines: MachineWithPath[], pools: object[] = []): Problem[] {
  const at = (prefix: string, problems: Problem[]) =>
    problems.map(({ path, message }) => ({ path: `${prefix}.${path}`, message }));
  return [
    ...machines.flatMap(({ path, ...machine }) => [
      ...at(path, shapeProblems(machineSchema, machine)),
      ...("address" in machine
        ? []
        : [{ path: `${path}.address`, message: "missing; expected: the IP address or DNS name that SSH connects to" }]),
    ]),
    ...pools.flatMap((pool, i) => at(`workerPools[${i}]`, shapeProblems(anyPool, pool))),
  ];
}
