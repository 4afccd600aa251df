export interface Urn {
  /** The start of the URN: `urn:pulumi:<stack>::<project>`. */
  stack: string;
  /** The types of the resource's ancestors and its own type, as in the URN: `<type>$<type>`. */
  qualifiedType: string;
  /** The types of the resource's ancestors, outermost first. */
  within: string[];
  /** The resource's own type, such as `command:remote:Command`. */
  type: string;
  name: string;
}

/** Reads `urn:pulumi:<stack>::<project>::<type>$<type>::<name>`. */
export function parseUrn(urn: string): Urn {
  const [stack, project, ...rest] = urn.split("::");
  return { stack: `${stack}::${project}`, ...parseRelativeUrn(rest.join("::")) };
}

/** Reads a result of `toRelativeUrn`. */
export function parseRelativeUrn(urn: string): Omit<Urn, "stack"> {
  const [qualifiedType, ...name] = urn.split("::");
  const within = qualifiedType.split("$");
  return { qualifiedType, type: within.pop() ?? "", within, name: name.join("::") };
}

/** Returns the part of a URN after the project, which stays the same when the stack or the project is renamed. */
export function toRelativeUrn({ qualifiedType, name }: Pick<Urn, "qualifiedType" | "name">): string {
  return `${qualifiedType}::${name}`;
}

/**
 * Returns the class name in the URN of a kubeadm-ha component, such as `ControlPlane`. Undefined for other URNs. The
 * module name is ignored, because release 0.1 used other names than `index`.
 */
export function classOf(urn: string): string | undefined {
  return /^kubeadm-ha:[\w-]+:(\w+)$/.exec(parseUrn(urn).type)?.[1];
}
