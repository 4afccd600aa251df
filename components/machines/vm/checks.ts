import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { deferredProblems } from "../../machine-spec/plain-values";
import { checks, type Problem } from "../../util/problems";
import { shapeProblems } from "../../util/schema-errors";
import { cloudInitSchema, findCloudInitProblems, type Login } from "./cloud-config-checks";
import type { CreatedVm, VirtualMachinesArgs } from "./options";

export const login: Login = { name: "kubeadm-ha", isFromImage: false };

const texts = z.array(z.string());

/** The cluster validates the machines' names and the bastion. */
const argsSchema = z.strictObject({
  names: texts,
  create: z.custom(
    (value) => typeof value === "function",
    "is not a function; expected: ({ name, userData, opts }) => …",
  ),
  revision: z.string().optional(),
  updateOn: texts.optional(),
  restartOn: texts.optional(),
  createBeforeDelete: z.boolean().optional(),
  cloudInit: cloudInitSchema.optional(),
  proxy: z.unknown().optional(),
});

export function argumentProblems(args: VirtualMachinesArgs): Problem[] {
  const deferred = deferredProblems(args, [/^proxy\./]);
  const shape = deferred.length > 0 ? deferred : shapeProblems(argsSchema, args);
  if (shape.length > 0) return shape;
  const { problems, check } = checks();
  for (const [i, name] of args.names.entries())
    check(args.names.indexOf(name) === i, `names[${i}]`, `"${name}" is listed twice; remove one entry`);
  for (const problem of findCloudInitProblems(args.cloudInit ?? "", login)) check(false, "cloudInit", problem);
  return problems;
}

/** Checks the result of `create`. `resources` has the inputs of the resources that were given our options. */
export function createdProblems(
  created: CreatedVm | undefined,
  resources: Map<pulumi.Resource, pulumi.Inputs>,
  args: VirtualMachinesArgs,
): Problem[] {
  if (!pulumi.CustomResource.isInstance(created?.vm) || created.address === undefined)
    return [{ path: "create", message: "returns no VM resource or no address; expected: { vm, address }" }];
  const inputs = resources.get(created.vm);
  if (inputs === undefined)
    return [{ path: "create", message: "does not pass opts to the VM; use it as the third argument of the resource" }];
  const { problems, check } = checks();
  for (const list of ["updateOn", "restartOn"] as const)
    for (const [i, key] of (args[list] ?? []).entries())
      check(
        key in inputs,
        `${list}[${i}]`,
        `"${key}" is not an input of the VM; expected one of: ${Object.keys(inputs).join(", ")}`,
      );
  const { vm, address, privateAddress, port, ...rest } = created;
  for (const key of Object.keys(rest))
    check(false, "create", `returns the unknown field "${key}"; add it to the entries of the output machines instead`);
  check(
    !args.createBeforeDelete || ![address, privateAddress].some((each) => typeof each === "string"),
    "createBeforeDelete",
    "is true, but the VM has a fixed address, which its successor would also get; remove the option",
  );
  return problems;
}
