import * as pulumi from "@pulumi/pulumi";
import { plainHost } from "../util/addresses";
import { sshPort } from "../util/ports";
import type { Problem } from "../util/problems";
import { parentOf } from "../util/sdk-internals";
import type { MachineWithPath } from "./checks";

/** A name that the user chose, with its path for validation messages. */
export interface GivenName {
  path: string;
  given: string;
}

/** A resource name that is built from a name that the user chose. */
export interface DerivedName extends GivenName {
  /** A component type, such as `Host`. Resources with equal `kind`, `name` and parent types get the same URN. */
  kind: string;
  name: string;
}

export function listNames(machines: Pick<MachineWithPath, "path" | "name">[]): GivenName[] {
  return machines.map(({ path, name }) => ({ path: `${path}.name`, given: name }));
}

/** Builds the resource name `<prefix>-<given name><suffix>` for each name. */
export function derived(kind: string, prefix: string, names: GivenName[], suffix = ""): DerivedName[] {
  return names.map((each) => ({ ...each, kind, name: `${prefix}-${each.given}${suffix}` }));
}

/** A machine's address, if it is known, and its SSH settings. The bastion tells apart networks with equal addresses. */
type SshAddress = Pick<MachineWithPath, "path" | "address" | "ssh">;

export function listAddresses(machines: MachineWithPath[]): SshAddress[] {
  return machines.map(({ path, address, ssh }) => ({ path: `${path}.address`, address, ssh }));
}

/**
 * Returns the load balancers' virtual IP, to check that no other component uses it. Returns an empty list if the
 * machines use `privateAddress`, because a different private network may use the same address.
 */
export function sharedAddress(path: string, address: string | undefined, machines: MachineWithPath[]): SshAddress[] {
  const [first] = machines;
  return first === undefined || "privateAddress" in first ? [] : [{ path, address, ssh: first.ssh }];
}

/**
 * A component whose name is the prefix of its resources' names. A URN contains the types of a resource's parents but
 * not their names, so the resources of two components can get the same URN.
 */
export interface NamedComponent {
  /** The kind of component as messages name it, such as `cluster`. */
  word: string;
  name: string;
  parent?: pulumi.Resource;
  /** The names of the component's child resources. */
  names: DerivedName[];
  /** The component's machine addresses and virtual IP. No other component of the same kind may use them. */
  addresses?: SshAddress[];
}

/**
 * The registered components of each deployment, keyed by Pulumi's resource monitor. Automation API programs and tests
 * with mocks run several deployments in one process, but each deployment has its own monitor. This cannot be an
 * argument, because the user's program creates the components independently of each other.
 */
const deployments = new WeakMap<object, Map<string, NamedComponent>>();

/**
 * The key of `deployments` when this code runs as a Pulumi plugin. A plugin serves only one deployment, but gets a new
 * resource monitor for each component, so the monitor cannot be the key.
 */
let singleDeployment: object | undefined;

/** Declares that all components in this process belong to the same deployment. */
export function declareSingleDeployment(): void {
  singleDeployment = {};
}

/** Reports resource names and addresses that a component of the same kind already uses in this deployment. */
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
        `would both create a resource named "${name}"; rename one of them or its component ` +
        "(renaming recreates any resources that already exist)";
      return same === undefined ? [] : [{ path, message }];
    });
  });
  // A machine has many resources, so report only the first conflict for each path.
  return [
    ...problems.filter(({ path }, i) => problems.findIndex((other) => other.path === path) === i),
    ...addressConflicts(component),
  ];
}

/** Two components must not share a machine, because each would overwrite the other's configuration. */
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
      const message = `"${each.address}" is already used by ${path} of ${word} "${other.name}"; choose a new address`;
      return path === undefined ? [] : [{ path: each.path, message }];
    });
  });
}

/**
 * Identifies a machine by its SSH route, or returns undefined if the route is not known yet. The bastion is included
 * because networks behind different bastions may use the same addresses.
 */
function sshTarget({ address, ssh }: SshAddress): string | undefined {
  const proxy = ssh?.proxy;
  if (address === undefined || (proxy !== undefined && proxy.host === undefined)) return undefined;
  return [proxy?.host, proxy?.port ?? sshPort, plainHost(address), ssh?.port ?? sshPort].join(" ");
}

/** Registers a component, so that components created later are checked against its names and addresses. */
export function reserveNames(component: NamedComponent): void {
  components()?.set(keyOf(component), component);
}

/** Whether the program has created a component of this kind and name so far. */
export function isDeclared(word: string, name: string): boolean {
  return [...(components()?.values() ?? [])].some((each) => each.word === word && each.name === name);
}

/** Components with equal keys count as the same component, because tests with mocks may construct it twice. */
function keyOf(component: NamedComponent): string {
  return `${parentTypes(component)} ${component.word} ${component.name}`;
}

function components(): Map<string, NamedComponent> | undefined {
  const deployment = singleDeployment ?? pulumi.runtime.getMonitor();
  if (deployment === undefined) return undefined;
  const registered = deployments.get(deployment) ?? new Map<string, NamedComponent>();
  deployments.set(deployment, registered);
  return registered;
}

/** Returns the ancestors' types as they appear in a URN, or undefined if the SDK reports no type for an ancestor. */
function parentTypes({ parent }: NamedComponent): string | undefined {
  const types: string[] = [];
  for (let ancestor = parent; ancestor; ancestor = parentOf(ancestor)) {
    const each = pulumi.resourceType(ancestor);
    if (each === "") return undefined;
    if (each !== pulumi.runtime.rootPulumiStackTypeName) types.unshift(each);
  }
  return types.join("$");
}
