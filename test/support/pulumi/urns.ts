import { join } from "node:path";
import type { Alias } from "@pulumi/pulumi/proto/alias_pb";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { labFacts, sshKey } from "../fixtures";
import { stackConfig } from "./aws";
import { runIndex } from "./graph";
import { commandAndTls, record } from "./record";

/** The identity of a resource in Pulumi. */
export interface Known {
  /** The URN without stack and project: `<parent types>$<type>::<name>`. */
  urn: string;
  /** Its former URNs, from its own aliases and those of its ancestors. */
  aliases: string[];
  /** Whether the resource has a `delete` command. */
  deletes: boolean;
  /** Whether the resource has triggers. Adding triggers to an existing resource replaces it. */
  triggers: boolean;
}

/** The URNs and aliases that the program registers for a configuration file in stacks/. */
export async function recordUrns(file: string, change: (config: object) => object): Promise<Known[]> {
  const { requests, stack } = await recordStack(file, change);
  return knownOf(requests, stack);
}

/** The URNs that a program registers. */
export async function urns(program: () => void): Promise<string[]> {
  const answer = await commandAndTls();
  const requests = await record(program, { config: {} }, { resource: answer, call: ({ inputs }) => inputs });
  return knownOf(requests, "test").map(({ urn }) => urn);
}

/** The message of the error that a program throws, or "" if it succeeds. */
export async function refusal(program: () => void): Promise<string> {
  let message = "";
  await urns(() => {
    try {
      program();
    } catch (error) {
      message = (error as Error).message;
    }
  });
  return message;
}

/** The raw registrations of the program for a configuration file in stacks/. */
export async function recordStack(file: string, change: (config: object) => object) {
  labFacts();
  const stack = file.replace(/^Pulumi\.|(\.example)?\.yaml$/g, "");
  const key = stack === "static" ? { sshPrivateKey: sshKey } : {};
  const config = { ...key, ...stackConfig(join(__dirname, "../../../stacks", file)) };
  const answer = await commandAndTls();
  const aws = {
    publicIp: "192.0.2.1",
    privateIp: "10.0.0.1",
    privateDns: "x",
    name: "n",
    arn: "a",
    dnsName: "api.example.com",
  };
  const requests = await record(
    runIndex,
    { config: change(config) as Record<string, unknown>, stack },
    {
      resource: (type, name, inputs) => ({
        ...(type.startsWith("aws:") ? aws : answer(type, name, inputs)),
        ...inputs,
      }),
      call: ({ inputs }) => ({ ...inputs, id: "i", names: ["a", "b", "c"] }),
    },
  );
  return { requests, stack };
}

/** The preview steps that create a new stack from a configuration file in stacks/. */
export async function recordCreation(file: string, change = (config: object) => config): Promise<PlannedCreation[]> {
  const { requests, stack } = await recordStack(file, change);
  return requests.map((request) => ({
    op: "create",
    urn: mockUrn(request, stack),
    newState: {
      parent: request.getParent(),
      dependencies: request.getDependenciesList(),
      inputs: request.getCustom() ? {} : (request.getObject()?.toJavaScript() ?? {}),
    },
  }));
}

/** A `create` entry in the `steps` of a JSON preview. `inputs` is empty unless the resource is a component. */
export interface PlannedCreation {
  op: "create";
  urn: string;
  newState: { parent: string; dependencies: string[]; inputs: object };
}

/** Computes the URN and aliases of each registration. */
export function knownOf(requests: RegisterResourceRequest[], stack: string): Known[] {
  const known = new Map<string, Known>();
  return requests.map((request) => {
    const each = knownAs(request, known);
    known.set(mockUrn(request, stack), each);
    return each;
  });
}

/** The URN that mocks assign. It contains only the type of the direct parent, not those of all ancestors. */
function mockUrn(request: RegisterResourceRequest, stack: string): string {
  const parent = request.getParent().split("::")[2]?.split("$").pop();
  const type = parent ? `${parent}$${request.getType()}` : request.getType();
  return ["urn:pulumi:".concat(stack), "kubeadm-ha", type, request.getName()].join("::");
}

/**
 * Computes a resource's URN and aliases in the same way as Pulumi's generateAliases:
 * https://github.com/pulumi/pulumi/blob/master/pkg/resource/deploy/step_generator.go
 */
function knownAs(request: RegisterResourceRequest, known: Map<string, Known>): Known {
  const [name, type, parent] = [request.getName(), request.getType(), known.get(request.getParent())];
  const below = (urn: string | undefined, type: string, name: string) =>
    urn === undefined ? `${type}::${name}` : `${urn.split("::")[0]}$${type}::${name}`.replace(/^\$/, "");
  const parents = [parent?.urn, ...(parent?.aliases ?? [])];
  const object = request.getObject()?.toJavaScript() as Record<string, unknown> | undefined;
  const own = request.getAliasesList().map((alias) => spec(alias, type, name));
  return {
    urn: below(parent?.urn, type, name),
    aliases: [
      ...parents.slice(1).map((urn) => below(urn, type, name)),
      ...own.flatMap((former) =>
        "urn" in former ? [former.urn] : parents.map((urn) => below(urn, former.type, former.name)),
      ),
    ],
    deletes: object?.delete !== undefined,
    triggers: object?.triggers !== undefined,
  };
}

/** An alias is either a URN without its stack, or a former type or name under the same parent. */
function spec(alias: Alias, type: string, name: string): { urn: string } | { type: string; name: string } {
  if (alias.hasUrn())
    return { urn: alias.getUrn().split("::").slice(2).join("::").replace("pulumi:pulumi:Stack$", "") };
  return { type: alias.getSpec()?.getType() || type, name: alias.getSpec()?.getName() || name };
}
