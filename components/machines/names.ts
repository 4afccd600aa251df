import * as pulumi from "@pulumi/pulumi";
import { plainHost } from "../util/addresses";
import { sshPort } from "../util/ports";
import type { Problem } from "../util/problems";
import { parentOf } from "../util/sdk-internals";
import type { MachineWithPath } from "./checks";

/** A name that somebody gave. */
export interface GivenName {
  /** Where it is, for messages. */
  path: string;
  /** The name. */
  given: string;
}

/** The name of a resource, as far as it is made of one that somebody gave. */
export interface DerivedName extends GivenName {
  /** What kind of resource that is: two of one kind and one name, in components of the same types, have one URN. */
  kind: string;
  /** The resource's name. */
  name: string;
}

/** What machines are called. */
export function namesOf(machines: Pick<MachineWithPath, "path" | "name">[]): GivenName[] {
  return machines.map(({ path, name }) => ({ path: `${path}.name`, given: name }));
}

/** The names of resources of one kind that have something before a given name, and maybe something after it. */
export function derived(kind: string, before: string, names: GivenName[], after = ""): DerivedName[] {
  return names.map((each) => ({ ...each, kind, name: `${before}-${each.given}${after}` }));
}

/** An address, as far as it is known, and how SSH gets into its network. */
type Reached = Pick<MachineWithPath, "path" | "address" | "ssh">;

/** Where machines are reached. */
export function addressesOf(machines: MachineWithPath[]): Reached[] {
  return machines.map(({ path, address, ssh }) => ({ path: `${path}.address`, address, ssh }));
}

/**
 * The address that machines share, at a path; none where they reach each other in a network of their own: another one
 * may have the same addresses.
 */
export function sharedAddress(path: string, address: string | undefined, machines: MachineWithPath[]): Reached[] {
  const [first] = machines;
  return first === undefined || "privateAddress" in first ? [] : [{ path, address, ssh: first.ssh }];
}

/**
 * A component whose resources are called after it. A URN has the types of the components that a resource is in, not
 * their names: so those of two of them can be the same.
 */
export interface NamedComponent {
  /** What messages call it. */
  word: string;
  /** Its name. */
  name: string;
  /**
   * What it is in.
   * @default the stack
   */
  parent?: pulumi.Resource;
  /** The names below it. */
  names: DerivedName[];
  /**
   * The addresses of its machines, and what these share.
   * @default none that another one might have as well
   */
  addresses?: Reached[];
}

/**
 * Who has which names, by the deployment: each has a connection to the engine of its own. Programs of the automation
 * API share a process and no connection, and neither do tests, whose mocks stand for it.
 */
const deployments = new WeakMap<object, Map<string, NamedComponent>>();

/** The one deployment that a process is for, if it is: a plugin has a connection for each component. */
let only: object | undefined;

/** Says that all components of this process are of one deployment. */
export function isOneDeployment(): void {
  only = {};
}

/** Names that another component of its class has already, in the same deployment. */
export function nameConflicts(component: NamedComponent): Problem[] {
  const { word, name } = component;
  const place = parentTypes(component);
  const others = [...(components()?.values() ?? [])].filter(
    (other) => place !== undefined && parentTypes(other) === place && other.word === word && other.name !== name,
  );
  const problems = others.flatMap((other) => {
    const taken = new Map(other.names.map((each) => [`${each.kind} ${each.name}`, each]));
    return component.names.flatMap(({ kind, name, path, given }) => {
      const same = taken.get(`${kind} ${name}`);
      const message =
        `"${given}" of ${word} "${component.name}" and "${same?.given}" of ${word} "${other.name}" ` +
        `would both have the resource "${name}"; give one of the two, or its ${word}, another name (what ` +
        "is made already would be made again)";
      return same === undefined ? [] : [{ path, message }];
    });
  });
  // One machine has many resources.
  return [
    ...problems.filter(({ path }, i) => problems.findIndex((other) => other.path === path) === i),
    ...addressConflicts(component),
  ];
}

/** Addresses that another component of its class has already: each would take the machine apart for itself. */
function addressConflicts(component: NamedComponent): Problem[] {
  const { word, addresses = [] } = component;
  const others = [...(components()?.entries() ?? [])].filter(
    ([key, other]) => other.word === word && key !== keyOf(component),
  );
  return others.flatMap(([, other]) => {
    const taken = new Map((other.addresses ?? []).map((each) => [sshTarget(each), each.path]));
    return addresses.flatMap((each) => {
      const at = sshTarget(each);
      const path = at && taken.get(at);
      const message = `"${each.address}" is ${path} of ${word} "${other.name}"; expected: one of its own`;
      return path === undefined ? [] : [{ path: each.path, message }];
    });
  });
}

/** Where SSH reaches a machine, as far as that is known: networks behind two bastions may have the same addresses. */
function sshTarget({ address, ssh }: Reached): string | undefined {
  const proxy = ssh?.proxy;
  if (address === undefined || (proxy !== undefined && proxy.host === undefined)) return undefined;
  return [proxy?.host, proxy?.port ?? sshPort, plainHost(address), ssh?.port ?? sshPort].join(" ");
}

/** Has the names of a component taken from now on. */
export function reserveNames(component: NamedComponent): void {
  components()?.set(keyOf(component), component);
}

/** Two that have this in common are one, made again, as mocks let tests do. */
function keyOf(component: NamedComponent): string {
  return `${parentTypes(component)} ${component.word} ${component.name}`;
}

function components(): Map<string, NamedComponent> | undefined {
  const deployment = only ?? pulumi.runtime.getMonitor();
  if (deployment === undefined) return undefined;
  const theirs = deployments.get(deployment) ?? new Map<string, NamedComponent>();
  deployments.set(deployment, theirs);
  return theirs;
}

/** What a URN has of where a component is; undefined where that is not known in this process. */
function parentTypes({ parent }: NamedComponent): string | undefined {
  const types: string[] = [];
  for (let above = parent; above; above = parentOf(above)) {
    const each = pulumi.resourceType(above);
    if (each === "") return undefined;
    if (each !== pulumi.runtime.rootPulumiStackTypeName) types.unshift(each);
  }
  return types.join("$");
}
