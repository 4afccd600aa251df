import { z } from "zod";
import type { Problem } from "../util/problems";
import { shapeProblems } from "../util/schema-errors";
import type { MachineWithPath } from "./checks";
import { TaintEffect } from "./worker-pool";

const text = z.string();
/** Also what is known only later, and is there without a value. */
const later = text.optional();
const login = { user: later, port: z.int().optional(), privateKey: later, privateKeyPassphrase: later, hostKey: later };

/** A machine as far as it is known. */
const machineSchema = z.strictObject({
  name: text,
  address: later,
  privateAddress: later,
  secondAddress: later,
  instanceId: later,
  incarnation: later,
  labels: z.record(text, text).optional(),
  zone: later,
  region: later,
  providerId: later,
  dnsNames: z.array(later).optional(),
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
      proxy: z.strictObject({ ...login, host: later }).optional(),
      dialErrorLimit: z.int().optional(),
    })
    .optional(),
});

/** Pools of workers, of whatever describes one machine. */
export const poolSchema = <Machine extends z.ZodType>(machine: Machine) =>
  z.strictObject({
    name: text,
    labels: z.record(text, text).optional(),
    taints: z.array(z.strictObject({ key: text, value: text.optional(), effect: z.enum(TaintEffect) })).optional(),
    machines: z.array(machine),
  });

/** Their machines are judged one by one. */
const anyPool = poolSchema(z.any());

/**
 * Machines, and pools of them, that are not what they should be: not every program is type-checked, and configuration
 * that it passes on never is. What judges machines relies on it.
 */
export function machineShapeProblems(machines: MachineWithPath[], pools: object[] = []): Problem[] {
  const at = (before: string, problems: Problem[]) =>
    problems.map(({ path, message }) => ({ path: `${before}.${path}`, message }));
  return [
    ...machines.flatMap(({ path, ...machine }) => [
      ...at(path, shapeProblems(machineSchema, machine)),
      ...("address" in machine
        ? []
        : [{ path: `${path}.address`, message: "missing; expected: where SSH connects to" }]),
    ]),
    ...pools.flatMap((pool, i) => at(`workerPools[${i}]`, shapeProblems(anyPool, pool))),
  ];
}
